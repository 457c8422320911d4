/** Runs that each show one subject of gossip: their titles, and links for `parseLink`. */
export const EXAMPLES = {
  packets: {
    en: 'Packets, one by one',
    zh: '逐个观察数据包',
    link: '#v1&preset=textbook&nodes=8&loss=0.2&latency=200',
  },
  convergence: {
    en: 'Rounds by size and fanout',
    zh: '轮数与规模、扇出',
    link: '#v1&preset=textbook&nodes=100&fanout=3',
  },
  'push-or-pull': {
    en: 'Push against pull',
    zh: '推与拉对比',
    link: '#v1&preset=textbook&mode=push&rival=pull',
  },
  'push-pull': {
    en: 'Push against push-pull',
    zh: '推与推拉对比',
    link: '#v1&preset=textbook&mode=push&rival=push-pull',
  },
  'anti-entropy': {
    en: 'Anti-entropy against rumor mongering',
    zh: '反熵与谣言传播对比',
    link: '#v1&preset=textbook&spread=anti-entropy&rival=rumor',
  },
  heartbeats: {
    en: 'Heartbeats in a member list',
    zh: '成员表中的心跳',
    link: '#v1&question=members&preset=textbook&nodes=5&fanout=1&latency=100&do=crash:4@5000',
  },
  crash: {
    en: 'Failure detection: a crash',
    zh: '故障检测：崩溃',
    link: '#v1&question=members&nodes=8&latency=100&do=crash:7@5000',
  },
  failure: {
    en: 'Failure detection: no power',
    zh: '故障检测：断电',
    link: '#v1&question=members&nodes=8&latency=100&do=power-off:7@5000',
  },
  refutation: {
    en: 'Suspicion and refutation',
    zh: '怀疑与反驳',
    link: '#v1&question=members&nodes=6&latency=100&do=pause:5@5000,resume:5@8500',
  },
  partition: {
    en: 'Partition and heal',
    zh: '网络分区与恢复',
    link: '#v1&question=members&nodes=30&do=partition:0-14@5000,heal@20000',
  },
  consul: {
    en: 'A crash: hearsay against Consul',
    zh: '崩溃：hearsay 与 Consul 对比',
    link: '#v1&question=members&rival=consul&do=crash:49@5000',
  },
  redis: {
    en: 'A crash in Redis Cluster',
    zh: 'Redis Cluster 中的崩溃',
    link: '#v1&question=members&preset=redis-cluster&nodes=6&latency=100&do=crash:5@5000',
  },
  fabric: {
    en: 'The push of a block in Fabric',
    zh: 'Fabric 推送区块',
    link: '#v1&preset=fabric&nodes=100&loss=0',
  },
  cassandra: {
    en: 'The three messages of Cassandra',
    zh: 'Cassandra 的三条消息',
    link: '#v1&question=members&preset=cassandra&nodes=5&latency=100',
  },
} as const;
