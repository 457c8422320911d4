import type { StepName } from '../../own/demo-steps.ts';

const en = {
  unread: (file: string, option: string): string =>
    `${file} never reads the option ${option}, so it had no effect`,
  rounds: (ms: number): string =>
    `A round is ${ms} ms. If your protocol uses another period, pass --interval.`,
  onlyRounds: (file: string): string =>
    `${file} never reads intervalMs, so --interval only sets how rounds are counted`,
  skipped: (check: string): string =>
    `skipped the ${check} check, which does not apply to this file or run`,
  allPeers: 'node.peers starts with all other nodes. Use --peers to start with fewer.',
  noMembers: 'For more metrics, return members(), or return state() and export measure(world).',
  found: (seed: number, size: string): string =>
    `Seed ${seed} fails. Smallest failing run: ${size}.`,
  replay: 'Run it again, or watch it:',
  right: (checks: readonly string[]): string => `No violation. Checked: ${checks.join('(), ')}().`,
  same: 'The replay matches the recorded run.',
  other: 'The file or its options have changed since the recording. Run the search again.',
  ignored: (name: string): string => `${name}(world) is not called: the agent must return state()`,
  shipped: (file: string): string => `${file} was not found here, so the bundled example is used`,
  unusedDone: 'done() is ignored: it needs state(), must use its argument, and cannot be async',
  listed: (name: string): string =>
    `--set passes ${name} as one string. To compare values, use \`sim sweep --vary\``,
  combined: 'values() does not return the values as written, so their spread is not measured.',
  warning: (seed: number, size: string): string =>
    `Seed ${seed} has a warning. Smallest run: ${size}.`,
  warnings: (count: number): string =>
    `${count} ${count === 1 ? 'warning' : 'warnings'}. --strict turns warnings into failures.`,
  checked: {
    check: (seconds: number): string =>
      `Checked: your check(), in every round until ${seconds} s after the last fault.`,
    members: (seconds: number): string =>
      `Checked: ${seconds} s after the last fault, members() lists exactly the running nodes.`,
    values: (seconds: number): string =>
      `Checked: ${seconds} s after the last fault, values() is the same on all nodes, and no ` +
      'value is missing, outdated or made up.',
  },
  faults: (injected: readonly string[], omitted: readonly string[]): string =>
    `Faults tried: ${injected.join(', ') || 'none'}.` +
    (omitted.length > 0 ? ` Not tried: ${omitted.join(', ')} (see --faults).` : ''),
  demo: {
    head: (file: string, nodes: number, runs: number): string =>
      `${file} runs as ${nodes} processes, over UDP on 127.0.0.1. Each time is shown with the ` +
      `median and range of ${runs} simulated runs. A step can take half a minute.`,
    columns: ['step', 'real, s', 'predicted, s'],
    steps: {
      converged: 'start: all nodes find each other',
      spread: 'write: all nodes have the value',
      detected: 'kill: all nodes detect it',
      rejoined: 'restart: all nodes agree again',
      halves: 'partition: both sides notice it',
      healed: 'heal: all nodes agree again',
    } satisfies Record<StepName, string>,
    never: 'never',
    unmeasured: 'needs members()',
    inside: 'All measured times are within one round of the simulated range.',
    outside: '"!" marks a time more than one round outside the simulated range.',
    unfinished: 'A step did not finish. Run `hearsay sim search --design FILE` to find out why.',
  },
};

const zh: typeof en = {
  unread: (file, option) => `${file} 从未读取选项 ${option}，所以它没有生效`,
  rounds: (ms) => `按每轮 ${ms} 毫秒计算轮数。如果你的间隔不同，请指定 --interval。`,
  onlyRounds: (file) => `${file} 从未读取 intervalMs，所以 --interval 只影响轮数的计算`,
  skipped: (check) => `对这个文件和这次运行，无法进行 ${check} 检查`,
  allPeers: '开始时，node.peers 包含其他所有节点。用 --peers 可以减少。',
  noMembers: '要得到更多指标，请返回 members()，或返回 state() 并导出 measure(world)。',
  found: (seed, size) => `随机种子 ${seed} 出错。最小的运行：${size}。`,
  replay: '重放这次运行，或观看动画：',
  right: (checks) => `没有违反检查项：${checks.join('、')}。`,
  same: '这次运行与记录一致。',
  other: '记录之后，文件或选项有过改动。建议再搜索一次。',
  ignored: (name) => `没有调用 ${name}(world)：agent 必须返回 state()`,
  shipped: (file) => `当前目录没有 ${file}，改用随包附带的同名示例`,
  unusedDone: '没有使用 done()：它需要 state()，必须读取 world，且不能是 async 函数',
  listed: (name) =>
    `--set 把 ${name} 作为一个字符串传入。要比较多个取值，请用 \`sim sweep --vary\``,
  combined: 'values() 显示的不是写入的值，所以不测量它们的传播。',
  warning: (seed, size) => `随机种子 ${seed} 出现警告。最小的运行：${size}。`,
  warnings: (count) => `${count} 条警告。--strict 会把警告视为失败。`,
  checked: {
    check: (seconds) => `检查项：你的 check()，每轮一次，直到最后一次故障之后 ${seconds} 秒。`,
    members: (seconds) => `检查项：最后一次故障 ${seconds} 秒后，members() 恰好列出运行中的节点。`,
    values: (seconds) =>
      `检查项：最后一次故障 ${seconds} 秒后，各节点的 values() 一致，没有缺失、过时或凭空出现的值。`,
  },
  faults: (injected, omitted) =>
    `已尝试的故障：${injected.join('、') || '无'}。` +
    (omitted.length > 0 ? `未尝试：${omitted.join('、')}（见 --faults）。` : ''),
  demo: {
    head: (file, nodes, runs) =>
      `${file} 以 ${nodes} 个进程运行，通过 127.0.0.1 上的 UDP 通信。` +
      `每个实测时间旁边是 ${runs} 次模拟的中位数和范围。一个步骤可能需要半分钟。`,
    columns: ['步骤', '实测，秒', '预测，秒'],
    steps: {
      converged: '启动：所有节点互相认识',
      spread: '写入：所有节点拿到新值',
      detected: '杀死进程：所有节点得知故障',
      rejoined: '重启：重新达成一致',
      halves: '分区：两侧都已察觉',
      healed: '恢复：重新达成一致',
    },
    never: '未完成',
    unmeasured: '需要 members()',
    inside: '所有实测时间都在模拟范围之内（两端各放宽一轮）。',
    outside: '“!”表示实测时间超出模拟范围（两端各放宽一轮）。',
    unfinished: '有步骤没有完成。`hearsay sim search --design FILE` 可以找出原因。',
  },
};

export const OWN_TEXTS = { en, zh };
