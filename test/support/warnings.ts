/**
 * Tests cause failures on purpose, of which nodes without a logger warn. Such a warning is printed
 * like the other output of its test: only if that fails. Warnings of Node.js always show.
 */
const printers = process.listeners('warning').filter(({ name }) => name === 'onWarning');
for (const print of printers) {
  process.off('warning', print).on('warning', (warning) => {
    // oxlint-disable-next-line no-console -- vitest assigns this output to the running test.
    if (warning.name === 'HearsayWarning') console.warn(String(warning));
    else print(warning);
  });
}
