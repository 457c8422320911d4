/**
 * The decisive moments of each step, with one sentence each. They are searched in the run itself,
 * so a sentence about something that does not happen with a seed is left out.
 */
import { count } from '../answer-text.ts';
import type { LogEntry } from '../event-log.ts';
import type { Packet } from '../packet-log.ts';
import { rivalSettings } from '../rival.ts';
import { lessonRun, type LessonChoice, type StepName } from './lessons.ts';
import { keysStory, pushSumStory } from './model-stories.ts';
import { at, type Moment } from './moment.ts';
import { NEVER, RunSearch } from './run-search.ts';
import { LOCK_MS, REPAIR, SERVICE_BREAKS_MS, SLOT_MOVES_MS, SPLIT_MS } from '../scenes.ts';

/** Returns the moments in the order of time. Sentences of the same millisecond share a moment. */
export function lessonMoments(choice: LessonChoice): readonly Moment[] {
  const found = storyOf(choice).filter(({ atMs }) => atMs !== NEVER);
  return Array.from(Map.groupBy(found, ({ atMs }) => atMs).values(), (same) => ({
    ...same[0]!,
    en: same.map(({ en }) => en).join(' '),
    zh: same.map(({ zh }) => zh).join(''),
  })).toSorted((a, b) => a.atMs - b.atMs);
}

function storyOf(choice: LessonChoice): Moment[] {
  if (choice.step === 'keys') return keysStory(choice);
  if (choice.step === 'push-sum') return pushSumStory(choice);
  return STORIES[choice.step](new RunSearch(lessonRun(choice)!), choice.value);
}

type Story = (search: RunSearch, value: string) => Moment[];

const STORIES: Record<Exclude<StepName, 'keys' | 'push-sum'>, Story> = {
  tables(search) {
    const told = search.entry('alive', ({ about, from }) => from !== undefined && from !== about);
    const atMs = search.when((ms) => search.column('members', ms).includes(10));
    const node = `n${search.column('members', atMs).indexOf(10)}`;
    return [
      at(0, 'Each node knows only itself and two peers.', '起初，每个节点只认识自己和两个邻居。'),
      at(
        told,
        `${told.node} receives ${told.from}'s table and discovers ${told.about}.`,
        `${told.node} 收到 ${told.from} 的表，从中得知了 ${told.about}。`,
      ),
      at(
        { atMs, node },
        `As tables fill up, they spread more names. ${node} is the first to know all 10 nodes.`,
        `表越满，带来的信息越多，${node} 率先认识了全部 10 个节点。`,
      ),
      at(
        search.whenAll('members', 10),
        'Every table is complete: the cluster has converged.',
        '每张表都填满了：集群已经收敛。',
      ),
    ];
  },
  exchange(search) {
    const first = search.entry('news', ({ from }) => from === 'n0');
    const hop = search.entry('news', ({ from = 'n0' }) => from !== 'n0');
    const { node } = first;
    const isPulled = search.packet('reply', 0, ({ endMs }) => Math.abs(endMs - first.atMs) < 0.01);
    return [
      at(
        0,
        'n0 writes version 2, while the others have version 1.',
        'n0 写入版本 2，其他副本还是版本 1。',
      ),
      isPulled
        ? at(
            first,
            `${node} asks n0 for anything newer and gets version 2. That's a pull.`,
            `${node} 向 n0 询问有无更新，拿到了版本 2：这就是拉。`,
          )
        : at(
            first,
            `n0 picks ${node} at random and sends it version 2. That's a push.`,
            `n0 随机选中 ${node}，把版本 2 发给了它：这就是推。`,
          ),
      at(
        hop,
        `${hop.node} gets version 2 second-hand, from ${hop.from}.`,
        `${hop.node} 从 ${hop.from} 那里辗转拿到了版本 2。`,
      ),
      at(
        search.whenAll('version', 2),
        'Version 2 reaches the last replica, and they all agree.',
        '最后一个副本也拿到了版本 2，全体达成一致。',
      ),
    ];
  },
  rumor(search) {
    search.reach(NEVER);
    const reached = search.run.knownAt(NEVER);
    const lastMs = search.when((ms) => search.run.knownAt(ms) === reached);
    const missed = 200 - reached;
    const { clicks, settings } = search.run;
    const rival = new RunSearch({ clicks, settings: rivalSettings(settings, 'anti-entropy') });
    return [
      ...spreading(search),
      missed === 0
        ? at(
            lastMs,
            'This time the rumor is lucky, and reaches every node before it dies out.',
            '这次运气不错，谣言在停止前传遍了所有节点。',
          )
        : at(
            lastMs,
            `The rumor spreads no further, missing ${missed} of the nodes. Anti-entropy ` +
              'never stops.',
            `此后谣言再没传给新的节点，漏掉了 ${missed} 个；反熵则不会停止。`,
          ),
      at(
        rival.when((ms) => rival.run.knownAt(ms) === 200),
        'Anti-entropy has reached all 200 nodes.',
        '反熵已传遍全部 200 个节点。',
      ),
    ];
  },
  repair(search, value) {
    const keys = REPAIR.keys + Number(value);
    const doneMs = search.whenAll('keys', keys);
    const symbols = search.packet(
      'data-symbols',
      REPAIR.healMs,
      ({ from, to }) => from === 4 || to === 4,
    );
    return [
      at(
        search.when((ms) => search.column('keys', ms)[0] === keys),
        `n0 writes ${value} new keys while n4 is cut off.`,
        `n0 写入 ${value} 个新键，而 n4 正处于隔离中。`,
      ),
      at(
        REPAIR.healMs,
        'The network heals, but n4 has missed the rumor.',
        '网络恢复了，但 n4 已经错过了谣言。',
      ),
      at(
        midway(symbols),
        `n${symbols?.from} and n${symbols?.to} see a checksum mismatch and look for the cause.`,
        `n${symbols?.from} 和 n${symbols?.to} 的校验和不同，于是开始查找差异。`,
      ),
      at(
        doneMs,
        `The missing keys have arrived, and every node has all ${keys}.`,
        `缺少的键已经送到，每个节点都有全部 ${keys} 个键。`,
      ),
    ];
  },
  heartbeat(search, value) {
    const [suspect, dead] = [verdict(search, 'suspect'), verdict(search, 'dead')];
    const atMs = search.when((ms) => search.column('status', ms).includes('removed'));
    const node = `n${search.column('status', atMs).indexOf('removed')}`;
    return [
      at(
        faultMs(search),
        'n5 loses power, so its heartbeat stops increasing.',
        'n5 断电，它的心跳值不再增长。',
      ),
      at(
        suspect,
        `${suspect.node} hasn't seen a new heartbeat from n5 for ${value} s, so it suspects n5.`,
        `${suspect.node} 已有 ${value} 秒没见到更大的心跳值，开始怀疑 n5。`,
      ),
      at(
        dead,
        `${value} s later, ${dead.node} declares n5 dead, but keeps its row to tell the others.`,
        `又过了 ${value} 秒，${dead.node} 判定 n5 死亡，但先保留这一行，以便告知其他节点。`,
      ),
      at(
        { atMs, node },
        `After a third timeout, ${node} removes n5 from its table.`,
        `第三次超时后，${node} 把 n5 从表中移除。`,
      ),
    ];
  },
  timeout(search, value) {
    const [suspect, dead] = [verdict(search, 'suspect'), verdict(search, 'dead')];
    const sourceOf = (name: string | undefined): string | undefined =>
      search.recording.events!.entries.find(({ node }) => node === name)?.from;
    // A short timer can expire before the suspicion has taken a second hop.
    const hop = search.entry(
      'suspect',
      ({ atMs, from }) => atMs < dead.atMs && sourceOf(from) !== undefined,
    );
    const source = sourceOf(hop.from);
    return [
      value === 'crash'
        ? at(
            faultMs(search),
            'n5 crashes, and its machine now refuses connections.',
            'n5 的进程崩溃，所在机器开始拒绝连接。',
          )
        : at(
            faultMs(search),
            'n5 loses power, and nobody knows yet.',
            'n5 断电，此时还没有节点察觉。',
          ),
      value === 'crash'
        ? at(
            suspect,
            `n5's machine refuses a connection, so ${suspect.node} starts a short timer.`,
            `n5 所在的机器拒绝了连接，所以 ${suspect.node} 只设了很短的倒计时。`,
          )
        : at(
            suspect,
            `${suspect.node} can't reach n5, so it suspects n5 and starts a timer.`,
            `${suspect.node} 联系不上 n5，于是怀疑它，并开始倒计时。`,
          ),
      at(
        hop,
        `The suspicion spreads by gossip: ${source} told ${hop.from}, which now tells ${hop.node}.`,
        `怀疑逐跳传开：${source} 告诉了 ${hop.from}，${hop.from} 又告诉了 ${hop.node}。`,
      ),
      dead.node === suspect.node
        ? at(
            dead,
            `${dead.node}'s timer expires with no word from n5, so it declares n5 dead.`,
            `${dead.node} 的倒计时结束，n5 仍无音讯，于是被判定死亡。`,
          )
        : at(
            dead,
            `${dead.node} suspects n5 too. Its timer expires first, so it declares n5 dead.`,
            `${dead.node} 也在怀疑 n5，它自己的倒计时最先结束，于是判定 n5 死亡。`,
          ),
    ];
  },
  refutation(search) {
    const [suspect, dead] = [verdict(search, 'suspect'), verdict(search, 'dead')];
    const back = verdict(search, 'alive');
    const incarnation = search.row(back.node, 'n5', back.atMs + 1)?.counter;
    return [
      at(
        faultMs(search),
        'n5 pauses. To the other nodes, this looks like a failure.',
        'n5 暂停了，在外界看来与故障无异。',
      ),
      at(
        suspect,
        `${suspect.node} doesn't get a reply in time, so it suspects n5 and starts a timer.`,
        `${suspect.node} 没有按时收到回应，于是怀疑 n5，并开始倒计时。`,
      ),
      dead.atMs === NEVER
        ? at(
            faultMs(search, 1),
            'n5 resumes before anyone has declared it dead.',
            'n5 恢复运行，此时还没有节点判定它死亡。',
          )
        : at(
            dead,
            `The timer expires, and ${dead.node} wrongly declares n5 dead.`,
            `倒计时结束，${dead.node} 误判 n5 死亡。`,
          ),
      at(
        back,
        `n5 refutes this with incarnation ${incarnation}, so ${back.node} marks it alive again.`,
        `n5 把版本号提高到 ${incarnation} 来反驳，${back.node} 重新将它记为在线。`,
      ),
    ];
  },
  link(search, helpers) {
    const ping = search.packet('ping', 0, ({ isLost }) => isLost)!;
    const [a, b] = [`n${ping.from}`, `n${ping.to}`];
    const lost = at(
      midway(ping),
      `${a} pings ${b}, but the broken link drops the ping.`,
      `${a} 探测 ${b}，但消息丢在了中断的链路上。`,
    );
    if (helpers === '0') return [lost, ...falseSuspicion(search, false)];
    const request = search.packet('ping-request', ping.sentMs, ({ from }) => from === ping.from)!;
    const helper = request.to;
    const relayed = search.packet(
      'ping',
      request.endMs - 1,
      ({ from, to }) => from === helper && to === ping.to,
    );
    const ack = search.packet(
      'ack',
      relayed?.endMs ?? NEVER,
      ({ from, to, fields }) =>
        from === helper && to === ping.from && fields.seq === request.fields.seq,
    );
    return [
      lost,
      at(
        midway(request),
        `${a} gets no reply, so it asks n${helper} to try.`,
        `${a} 等不到回应，便请 n${helper} 帮忙。`,
      ),
      at(
        midway(relayed),
        `n${helper} pings ${b} over a working link.`,
        `n${helper} 通过正常的链路探测 ${b}。`,
      ),
      at(
        midway(ack),
        `n${helper} forwards the reply to ${a}: ${b} is alive.`,
        `n${helper} 把回应转给 ${a}：${b} 还活着。`,
      ),
      ...falseSuspicion(search, true),
    ];
  },
  merge(search) {
    const healMs = faultMs(search, 1);
    const lock = search.entry('decided', ({ about }) => about === 'granted');
    return [
      at(
        SPLIT_MS,
        'The network splits, with two nodes on one side and three on the other.',
        '网络断成两半，一侧两个节点，另一侧三个。',
      ),
      at(
        search.when((ms) => search.column('merged', ms).join('') === 'CCBBB'),
        'Both sides have accepted a write, so one has C and the other has B.',
        '两侧各自接受了写入，于是出现分歧：一侧是 C，另一侧是 B。',
      ),
      lock.atMs < healMs
        ? at(
            lock,
            'n4 has a quorum and gets its lock, while n1 must wait.',
            'n4 这一侧凑齐了多数派，拿到了锁；n1 只能等待。',
          )
        : at(
            healMs,
            'The network heals before either side has granted a lock.',
            '两侧都还没拿到锁，网络就恢复了。',
          ),
      at(
        search.whenAll('merged', 'C'),
        'The network has healed, and the later write, C, wins everywhere.',
        '网络已经恢复，后写入的 C 在所有节点上胜出。',
      ),
    ];
  },
  quorum(search, nodes) {
    const healMs = faultMs(search, 1);
    const lock = search.entry('decided', ({ about }) => about === 'granted');
    const quorum = (Number(nodes) + 1) / 2;
    return [
      at(
        SPLIT_MS,
        `The network splits, leaving 2 of the ${nodes} nodes on n1's side.`,
        `网络断开，n1 这一侧只有 ${nodes} 个节点中的 2 个。`,
      ),
      at(
        LOCK_MS + 1,
        `n1 requests a lock, which needs a quorum of ${quorum} nodes.`,
        `n1 申请一把锁，这需要 ${quorum} 个节点同意。`,
      ),
      at(
        lock.atMs > healMs ? healMs : NEVER,
        'n1 is still waiting when the network heals.',
        '直到网络恢复，n1 还在等待。',
      ),
      at(lock, 'A quorum has agreed, and n1 gets its lock.', '多数派同意了，n1 拿到了锁。'),
    ];
  },
  failover(search, value) {
    const [suspect, dead] = [verdict(search, 'suspect', 'n0'), verdict(search, 'dead', 'n0')];
    return [
      at(
        faultMs(search),
        'Master n0 loses power, so its slots are unavailable.',
        '主节点 n0 断电，它负责的槽无法访问。',
      ),
      at(
        suspect,
        `A ping from ${suspect.node} has gone unanswered for ${value} s, so it marks n0 as PFAIL.`,
        `${suspect.node} 的心跳已有 ${value} 秒得不到回应，于是将 n0 标记为 PFAIL。`,
      ),
      at(
        dead,
        `${dead.node} learns that two of the three masters suspect n0, and broadcasts FAIL.`,
        `${dead.node} 得知三个主节点中已有两个怀疑 n0，于是宣布 FAIL。`,
      ),
      at(
        search.entry('promoted'),
        'The masters elect replica n3, which takes over with a higher epoch.',
        '从节点 n3 赢得主节点的投票，以更高的纪元接管了这些槽。',
      ),
    ];
  },
  slot(search) {
    const told = search.entry('slotOwner', ({ about, node }) => about === 'n0' && node !== 'n0');
    return [
      at(
        SLOT_MOVES_MS,
        'n0 claims the slot and notifies every node directly.',
        'n0 声明接管这个槽，并直接通知每个节点。',
      ),
      at(
        told,
        `${told.node} sees the higher epoch and switches to the new owner.`,
        `${told.node} 看到更高的纪元，随即更新了归属。`,
      ),
      at(
        search.whenAll('slotOwner', 'n0'),
        'Every node now redirects requests for this slot to n0.',
        '现在，所有节点都会把访问这个槽的客户端引向 n0。',
      ),
    ];
  },
  copies: (search, nodes) => [
    ...spreading(search),
    at(
      search.when((ms) => search.run.knownAt(ms) === Number(nodes)),
      'Every node has the update, but none can tell, so each keeps sending until its limit.',
      '所有节点都已得知，但谁也不知道这一点，仍会发满规定的次数。',
    ),
  ],
  zones: (search) =>
    [1, 10, 100].map((crossed) => {
      let [all, crossing] = [0, 0];
      const atMs = search.when((ms) => {
        const sides = search.recording.messages!.between(ms - 1, ms).map((node) => node < 20);
        all += sides.length / 2;
        crossing += sides.filter((side, i) => i % 2 === 1 && side !== sides[i - 1]).length;
        return crossing >= crossed;
      });
      return crossed === 1
        ? at(atMs, 'The first message crosses between the zones.', '第一条跨区消息到达。')
        : at(
            atMs,
            `Of ${count(all)} messages so far, ${crossing} have crossed between the zones.`,
            `到目前为止的 ${count(all)} 条消息中，有 ${crossing} 条跨区。`,
          );
    }),
  interval(search) {
    const wait = (ms: number): number => Number(search.column('interval', ms)[0]);
    const firstMs = search.when((ms) => wait(ms) > 0);
    const longerMs = search.when((ms) => wait(ms) > wait(firstMs), firstMs);
    const longMs = search.when((ms) => wait(ms) > Math.max(20, wait(longerMs)), longerMs);
    return [
      at(
        { atMs: firstMs, node: 'n0' },
        `Just after the write, n0 waits ${wait(firstMs)} s between comparisons.`,
        `写入后不久，n0 的两次比对相隔 ${wait(firstMs)} 秒。`,
      ),
      at(
        longerMs,
        `n0 found no differences, so it has backed off to ${wait(longerMs)} s.`,
        `n0 没有发现差异，于是把间隔延长到 ${wait(longerMs)} 秒。`,
      ),
      at(
        longMs,
        `The cluster is still idle, and the interval has grown to ${wait(longMs)} s.`,
        `集群一直没有变化，间隔已增至 ${wait(longMs)} 秒。`,
      ),
    ];
  },
  service(search) {
    const told = search.entry('health', ({ about, node }) => about === 'fails' && node !== 'n0');
    return [
      at(
        SERVICE_BREAKS_MS,
        'The service on n0 fails, but the nodes keep using it.',
        'n0 的服务出了故障，但各节点仍在使用它。',
      ),
      at(
        search.entry('health', ({ about }) => about === 'fails'),
        'n0 runs its health check and publishes the failure.',
        'n0 执行健康检查，并发布了检查失败的结果。',
      ),
      at(
        told,
        `${told.node} receives the result and stops using the service.`,
        `${told.node} 收到结果，不再使用该服务。`,
      ),
      at(
        search.whenAll('health', 'fails'),
        'Every node in the table now avoids the service, even though n0 itself is alive.',
        '表中的节点都避开了该服务，而 n0 本身仍然在线。',
      ),
    ];
  },
};

/** The start of a rumor, its fast growth, and its slow end. */
function spreading(search: RunSearch): Moment[] {
  const { run } = search;
  const knownBy = (share: number): number =>
    search.when((ms) => run.knownAt(ms) >= share * run.settings.nodes);
  return [
    at(
      0,
      'One node has an update and starts spreading it as a rumor.',
      '一个节点有了新消息，谣言由此开始。',
    ),
    at(
      knownBy(0.1),
      'A tenth of the nodes have heard the rumor, so most messages still reach a new node.',
      '一成节点听到了谣言，此时大多数消息还能传给不知情的节点。',
    ),
    at(
      knownBy(0.75),
      'Three quarters have heard the rumor, so most messages are now wasted.',
      '四分之三的节点听到了谣言，此后大多数消息都是白发。',
    ),
  ];
}

function falseSuspicion(search: RunSearch, hasHelpers: boolean): Moment[] {
  const suspect = search.entry('suspect');
  const { about, node } = suspect;
  return [
    hasHelpers
      ? at(
          suspect,
          `Later, no helper replies in time, so ${node} suspects ${about}, which is healthy.`,
          `后来有一次，代为探测也没能及时得到回应，${node} 便怀疑了其实正常的 ${about}。`,
        )
      : at(
          suspect,
          `Without indirect pings, ${node} suspects ${about}, which is healthy.`,
          `没有节点帮忙，${node} 只好怀疑其实正常的 ${about}。`,
        ),
    at(
      search.entry('alive', (entry) => entry.about === about && entry.node === node),
      `Other nodes have relayed the suspicion to ${about}, and its refutation back to ${node}.`,
      `其他节点把怀疑传给了 ${about}，又把它的反驳带回给 ${node}。`,
    ),
  ];
}

function midway(packet: Packet | undefined): number {
  return packet === undefined ? NEVER : (packet.sentMs + packet.endMs) / 2;
}

function faultMs({ run }: RunSearch, index = 0): number {
  return run.clicks[index]!.atMs;
}

/** The first such verdict of another node on a member, after the first fault. */
function verdict(search: RunSearch, type: LogEntry['type'], member = 'n5'): LogEntry {
  return search.entry(
    type,
    ({ about, atMs, node }) => about === member && node !== member && atMs >= faultMs(search),
  );
}
