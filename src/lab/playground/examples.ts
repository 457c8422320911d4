/** Small runs for the tests of recordings. */
export const EXAMPLES = {
  packets: { link: '#v1&preset=textbook&nodes=8&loss=0.2&latency=200' },
  heartbeats: {
    link: '#v1&question=members&preset=textbook&nodes=5&fanout=1&latency=100&do=crash:4@5000',
  },
  failure: { link: '#v1&question=members&nodes=8&latency=100&do=power-off:7@5000' },
  refutation: { link: '#v1&question=members&nodes=6&latency=100&do=pause:5@5000,resume:5@8500' },
  redis: { link: '#v1&question=members&preset=redis-cluster&nodes=6&latency=100&do=crash:5@5000' },
  cassandra: { link: '#v1&question=members&preset=cassandra&nodes=5&latency=100' },
} as const;
