import { shareCluster } from 'hearsay';

const CODE = 'first';

export const cluster = await shareCluster('site', (node) => {
  const count = (key) => node.state.set(key, (node.state.get(key) ?? 0) + 1);
  console.log('setting up');
  node.answer('code', () => CODE);
  node.topic('mail').on(() => count(`mail/${CODE}`));
  node.singleton('importer', {
    start: () => count(`importer/${CODE}`),
    stop: () => node.state.delete(`importer/${CODE}`),
  });
});
