export async function register() {
  // One test needs a server that starts although it cannot join.
  if (process.env.HEARSAY_JOIN) return;
  if (process.env.NEXT_RUNTIME === 'nodejs') await import('./app/shared.js');
}
