/**
 * Translates the errors of `sim` by their English text, as gettext does, because most come from
 * commander and the library. An error without an entry stays English.
 */

/** `{0}` stands for a value, which stays as it is, and `<0>` for another entry. */
const ENTRIES: Readonly<Record<string, string>> = {
  '<0> Examples: {1}.': '<0>示例：{1}。',

  // Commander:
  '<0> (Did you mean one of {1}?)': '<0>（是想用 {1} 之一吗？）',
  '<0> (Did you mean {1}?)': '<0>（是想用 {1} 吗？）',
  "option '{0} {1}' argument '{2}' is invalid. <3>": "{0} 不能是 '{2}'。<3>",
  "option '{0} {1}' argument missing": '{0} 后面缺少取值',
  "option '{0}' cannot be used with option '{1}'": "'{0}' 不能与 '{1}' 同时使用",
  "unknown option '{0}'": "没有选项 '{0}'",
  "unknown command '{0}'": "没有命令 '{0}'",
  "missing required argument '{0}'": '缺少参数 <{0}>',
  "too many arguments for '{0}'. Expected {1} {2} but got {3}.":
    '{0} 需要 {1} 个参数，实际为 {3}。',
  'too many arguments: write {0}': '参数过多：请写成 {0}',
  'too many arguments: leave out {0}': '参数过多：请去掉 {0}',
  'Allowed choices are {0}.': '可选值：{0}。',

  // A user's file:
  'rename the file to end in .mjs': '请把扩展名改为 .mjs',
  'save it as UTF-8 text': '请保存为 UTF-8 编码',
  'replace {0} with its ASCII equivalent': '请把 {0} 改成英文半角符号',
  'write `export default`, not `module.exports`': '请用 `export default`，而不是 `module.exports`',
  '{0} would invalidate the run: use {1}': '{0} 会让模拟失真：请改用 {1}',
  'declare all variables inside the exported function': '请把所有变量都声明在导出的函数里',
  '"{0}" is {1}: return finite numbers': '“{0}”是 {1}：请返回有限的数值',
  'check() keeps state between runs: reset its variables in round 0':
    'check() 受到了其他运行的影响：请在第 0 轮重置它的变量',
  'it keeps state from an earlier run: reset its variables in round 0':
    '它受到了之前运行的影响：请在第 0 轮重置它的变量',
  'it returned a value of type {0}: return true or false':
    '返回值的类型是 {0}：请返回 true 或 false',
  'it returned a promise: do not use async': '它返回了 Promise：请不要使用 async',
  'this goal needs an agent that returns write() and values()':
    '此目标需要 agent 返回 write() 和 values()',
  'to define when it has converged, return state() and add {0}':
    '要说明何时算收敛，请返回 state() 并添加 {0}',
  'done(world) needs an agent that returns state()': 'done(world) 需要 agent 返回 state()',
  'not supported by the model engine: use --engine packets (up to {0} nodes)':
    '模型不支持此设置：请用 --engine packets，最多 {0} 个节点',
  'Pass one file or example at a time.': '一次只能指定一个文件或示例。',
  'Expected a file such as ./agent.mjs.': '请给出文件，例如 ./agent.mjs。',
  'the file changed while the command was running': '文件在两次运行之间被修改了',
  'return the same keys every round': '每轮必须返回相同的键',
  'it modifies its input, which is read-only: copy it first, as in {0}':
    '它修改了只读的输入：请先复制，例如 {0}',
  'unknown fault "{0}"; did you mean {1}?': '没有故障“{0}”，是想用 {1} 吗？',
  'unknown fault "{0}"; choose from {1}': '没有故障“{0}”，可选值：{1}',
  '<0>. The largest of its {1} components has {2} of {3} nodes; pass {4} to use only those':
    '<0>。共 {1} 个连通分量，最大的包含 {3} 个节点中的 {2} 个；加 {4} 可只使用它',
  '{0} is read as an edge, but looks like <1>. To skip the line, start it with #':
    '{0} 被当作一条边读入，但它像是<1>。要跳过这一行，请在行首加 #',
  'the numbers of nodes and edges': '节点数和边数',
  'only applies to built-in protocols': '只适用于内置协议',
  'expected fewer than half of the nodes': '应少于节点数的一半',
  '{0} nodes have only {1} masters': '{0} 个节点中只有 {1} 个主节点',
  'at least two nodes must stay up': '至少要有两个节点正常运行',
  "command-argument value {0} is invalid for argument 'stop'. Allowed choices are {1}.":
    '没有名为 {0} 的结论。可选：{1}。',
  'a title': '标题',
  'the model can halve the rounds of pull and push-pull: use --engine packets':
    '模型给出的 pull 和 push-pull 轮数可能只有实际的一半：请用 --engine packets',
  'the topology is disconnected: no path from {0} to {1}': '拓扑不连通：{0} 到 {1} 没有路径',
  'ambiguous columns: name them all, and call the node columns source and target':
    '无法确定哪两列是节点：请给每一列加上表头，并把节点列命名为 source 和 target',
  'write one pair of nodes per line, such as {0}, or start a heading with #':
    '请每行写一对节点，例如 {0}；标题行请以 # 开头',
  'write one pair of nodes per line, such as {0}, or pass {1}':
    '请每行写一对节点，例如 {0}，或加 {1}',
  'write one pair of nodes per line, such as {0}': '请每行写一对节点，例如 {0}',
  'the file has no edges: <0>': '文件中没有边：<0>',
  'too many nodes: the limit is {0}': '节点过多：上限为 {0}',
  'expected 2 nodes, but {0} has {1}: <2>': '应有 2 个节点，但 {0} 有 {1} 个：<2>',
  '{0} is not a pair of node numbers: correct the line, or start it with #':
    '{0} 不是一对节点编号：请修改这一行，或在行首加 #',
  'a spreadsheet has replaced an id with {0}: export the ids again, as text':
    '电子表格把一个 ID 改成了 {0}：请把 ID 设为文本后重新导出',
  'the header must come first: start the lines above with #':
    '表头必须在最前：请在它上面各行的行首加 #',
  'this row has more cells than the header: put names that contain the separator in quotes':
    '这一行的列数多于表头：请给含有分隔符的名字加上引号',
  '{0} is not supported: export the graph as an edge list, CSV, JSON or Matrix Market':
    '不支持 {0}：请导出为边列表、CSV、JSON 或 Matrix Market',
  '{0} is skipped as a comment. If it is an edge, put its first name in quotes':
    '{0} 被当作注释跳过。如果它是一条边，请给第一个名字加上引号',
  '{0} is read as one name. A comment needs its own line': '{0} 被当作一个名字。注释须单独占一行',
  '{0} and {1} are read as two nodes, because ids are text':
    'ID 按文本比较，所以 {0} 和 {1} 是两个节点',
  'unused columns: {0}. All links have the same latency and loss, which {1} and {2} set. <3>':
    '未使用的列：{0}。所有链路的延迟和丢包率都相同，由 {1} 和 {2} 设定。<3>',
  'To hide this warning, pass {0}': '加 {0} 可隐藏此警告',
  'expected a list of edges, or an object with {0} or {1}':
    '应为边的列表，或含有 {0} 或 {1} 的对象',
  '{0} is not an edge: write each edge as {1} or {2}': '{0} 不是一条边：请把每条边写成 {1} 或 {2}',
  '{0} is not a node id: write each edge as {1} or {2}':
    '{0} 不是节点 ID：请把每条边写成 {1} 或 {2}',
  '{0} is not in `nodes`: add it there': '`nodes` 中没有 {0}：请添加',
  'this Matrix Market file is dense: save it as {0}': '这是稠密矩阵：请保存为 {0} 格式',
  'expected the numbers of rows, columns and entries of the matrix':
    '此处应为矩阵的行数、列数和元素个数',
  'the matrix is {0} by {1}: a graph needs a square one': '矩阵为 {0} 行 {1} 列：图需要方阵',
  'expected {0} entries, but the file has {1}: check that it is complete':
    '应有 {0} 个元素，但文件中有 {1} 个：请检查文件是否完整',
  "'{0}' is invalid. <1>": "不能是 '{0}'。<1>",

  // Values of flags:
  'Choose from {0}.': '可选值：{0}。',
  'Expected one of {0}.': '可选值：{0}。',
  'Use {0}.': '请用 {0}。',
  'Expected a number from {0} to {1}.': '请给出 {0} 到 {1} 的数。',
  'expected a whole number of at least {0}, not {1}': '应为不小于 {0} 的整数，而不是 {1}',
  'there is no node named {0}': '没有节点 {0}',
  "design {0} can't be searched: choose one of {1}": '无法搜索协议 {0}，可选值：{1}',
  'Expected a whole number from {0} to {1}.': '请给出 {0} 到 {1} 的整数。',
  'expected 1 to {0} for {1} with {2} nodes': '{2} 个节点的 {1} 应为 1 到 {0}',
  '{0} only applies to {1} and {2}': '{0} 只适用于 {1} 和 {2}',
  '{0} has no effect with {1}': '使用 {1} 时，{0} 不起作用',
  'Write the list without spaces.': '列表中不要加空格。',
  'Expected a share of a core from {0} to 1, such as {1} or {2}.':
    '请给出 {0} 到 1 个核心的配额，例如 {1} 或 {2}。',
  'requires --cpu': '需要 --cpu',
  'Expected at least 0 and less than 1, such as {0} or {1}.':
    '请给出不小于 0 且小于 1 的比例，例如 {0} 或 {1}。',
  'Expected a duration such as {0} or {1}.': '请给出时间，例如 {0} 或 {1}。',
  'Expected a range of rounds between 0 and {0}, such as {1}.':
    '请给出 0 到 {0} 的轮数，例如 {1}。',
  'Expected a name and values, such as {0}.': '请给出名称和取值，例如 {0}。',
  'Expected a shard such as 3/8.': '请指明是第几份，例如 3/8。',
  'expected at least {0}, such as {1}': '至少为 {0}，例如 {1}',
  'expected a duration from {0} to {1}': '应在 {0} 到 {1} 之间',
  'must be longer than {0} ({1})': '应大于 {0}（{1}）',
  'expected 0 to {0}: one of the {1} nodes must survive': '应为 0 到 {0}：{1} 个节点中须有一个存活',
  'expected at most {0}, which is twice --facts': '最多为 {0}，即 --facts 的两倍',
  'expected values such as {0}': '取值应形如 {0}',
  '{0} ms is less than four round trips of {1} ms: allow more time, such as 5s':
    '{0} 毫秒不足四次往返（每次 {1} 毫秒）：请放宽，例如 5s',
  '{0} needs a value, such as {1}': '{0} 需要一个值，例如 {1}',
  '{0} requires the hearsay design': '{0} 需要 hearsay 协议',
  '{0} requires the hearsay design and at least {1} nodes':
    '{0} 需要 hearsay 协议和至少 {1} 个节点',
  '{0} does not support {1}, only {2} and {3}': '{0} 不支持 {1}，只支持 {2} 和 {3}',
  '{0} does not support {1}, only {2}': '{0} 不支持 {1}，只支持 {2}',
  'always uses the heartbeat design, so omit --design':
    '它固定使用 heartbeat 协议：请去掉 --design',
  'the file lists its nodes by name, so edit the file instead':
    '文件按名称列出了节点：请在文件中修改',
  'the nodes published {0} events, so there is no event {1}':
    '节点共发布了 {0} 个事件，没有第 {1} 个',
  '{0} has no member lists': '{0} 的节点没有成员列表',
  '{0} settings with {1} seeds exceed the limit of {2} runs':
    '{0} 组设置乘 {1} 个随机种子，超过了 {2} 次运行',
  'this run needs {0} of memory, but the limit is {1}: use at most {2} nodes, or set {3}':
    '这次运行需要 {0} 内存，但上限为 {1}：请把节点减到 {2} 个以内，或设置 {3}',
  'this run needs {0} of memory, but the limit is {1}: use {2} or at most {3} nodes, or set {4}':
    '这次运行需要 {0} 内存，但上限为 {1}：请使用 {2}，或把节点减到 {3} 个以内，或设置 {4}',
  'this run needs {0} of memory, but the limit is {1}: reduce its size, or set {2}':
    '这次运行需要 {0} 内存，但上限为 {1}：请缩小规模，或设置 {2}',
  'expected a number of megabytes, such as {0}': '请给出以 MB 为单位的整数，例如 {0}',
  'this run needs {0} of memory, but Node.js only allows {1}: set {2}':
    '这次运行需要 {0} 内存，但 Node.js 只允许 {1}：请设置 {2}',

  // Lists and settings of experiments:
  'Commas separate values: write {0}.': '逗号用于分隔取值：请写 {0}。',
  'Write a range as {0}, or with a step as {1}.': '范围请写成 {0}，带步长时写成 {1}。',
  '<0> (See {1})': '<0>（参见 {1}）',
  'pass a scenario file such as {0}. Without one, try {1}':
    '需要场景文件，例如 {0}。不用文件时可以试试 {1}',
  '{0} is read as two sizes. For a single size, write {1}':
    '{0} 表示两种规模。如果只要一种，请写 {1}',
  'The range is backwards: write {0}.': '范围写反了：请写成 {0}。',
  'Add a step that fits the range, as in {0} or {1}.': '请加上合适的步长，例如 {0} 或 {1}。',
  'A range is limited to {0} values: use a list or a step, as in {1}.':
    '范围最多包含 {0} 个值：请改用列表，或加上步长，例如 {1}。',
  'these lists produce {0} combinations, but the limit is {1}':
    '这些列表共有 {0} 种组合，上限为 {1}',
  '{0} has no such setting: use --set, as in {1}': '{0} 没有此设置：请用 --set，例如 {1}',
  '{0} has no such setting: {1} lists the options for {2}':
    '{0} 没有此设置：{1} 列出了可用于 {2} 的选项',
  'the model engine only supports the heartbeat design': '只有 heartbeat 协议有模型',
  'for more than {0}, use {1}': '超过 {0} 个节点需要 {1}',
  'ignored, because it is fixed in {0}': '已忽略：{0} 的扇出是固定的',
  'ignored, because only the heartbeat design has modes': '已忽略：只有 heartbeat 区分模式',
  'ignored, because a rumor without a stop rule misses nobody':
    '已忽略：没有停止规则的谣言不会漏掉节点',
  'needs at least two nodes': '至少需要两个节点',
  'ignored, because this stop rule has no parameter': '已忽略：此停止规则没有参数',
  'with only 1, most large networks split into islands that never converge: use 2':
    '只有 1 个时，大型网络多半会分成互不相识的孤岛，永远无法收敛：请用 2',

  // Files:
  '{0} already uses stdout': '{0} 已占用标准输出',
  'pass a file name, or use --json to write to stdout': '请指定文件；要写到标准输出请用 --json',
  '{0} cannot be read: ENOENT{1}': '文件 {0} 不存在',
  '{0} cannot be read: {1}: {2}': '无法读取 {0}（{1}）',
  "ENOENT: no such file or directory, open '{0}'": '文件 {0} 不存在',
  '{0} is not UTF-8 text: save it as UTF-8': '{0} 不是 UTF-8 文本：请另存为 UTF-8',
  'the folder {0} does not exist': '文件夹 {0} 不存在',
  '{0} is a folder: choose a file name': '{0} 是文件夹：请指定文件名',
  '{0} would be overwritten: choose another name': '{0} 会被覆盖：请换一个名称',
  'the file name must end in {0} or {1}': '文件名应以 {0} 或 {1} 结尾',
  'the file name must end in {0}': '文件名应以 {0} 结尾',
  'PNG needs an extra package: run {0}, or use an .svg file':
    'PNG 需要另装一个包：{0}；也可改用 .svg',
  'no Chinese font is installed: install one, use an .svg file, or add --lang en':
    '没有找到中文字体：请安装一种，或改用 .svg，或加上 --lang en',
  '{0} exists: continue it with --resume, or delete it': '{0} 已存在：请用 --resume 继续，或删除它',
  'needs --out': '需要同时给出 --out',
  'these runs are from another release ({0}): keep them in a file of their own':
    '这些运行来自另一个版本（{0}）：请单独保存',
  'the plan or protocol differs from {0}: concatenate the files, and --resume the result':
    '计划或协议与 {0} 不同：请把文件拼接起来，再对它使用 --resume',
  'this run already has a different result: use the same hearsay version':
    '这次运行已有不同的结果：请使用同一版本的 hearsay',
  'a newer release wrote this file: upgrade hearsay': '此文件由更新的版本写入：请升级 hearsay',
  'this line was edited or damaged: restore it': '此行已被修改或损坏：请恢复',
  'this line was edited or damaged: restore it, or delete it': '此行已被修改或损坏：请恢复或删除',
  'This job has an index, but no number of shards. Add it, as in auto/8.':
    '此作业有序号，但没有分片总数。请补上，例如 auto/8。',
  'This job is number {0}, but there are only {1} shards.':
    '此作业是第 {0} 个，但只有 {1} 个分片。',
  'this line was not written by {0}': '不是 {0} 的结果',
  'they contain no results yet': '还没有结果',
  'unknown experiment {0}': '没有实验 {0}',

  // Syntax of scenarios:
  'this is not valid YAML or JSON: check indentation, commas, colons and brackets here':
    '这不是 YAML 或 JSON：请检查此处的缩进、逗号、冒号和括号',
  'a closing quote is missing before this point': '此处之前缺少右引号',
  'a closing {0} is missing before this point': '此处之前缺少 {0}',
  'a comma is missing near here': '此处附近缺少逗号',
  'indent this line like the others in its list or object': '此行的缩进应与同级各行一致',
  'indent with spaces, not with tabs': '请用空格缩进，不要用制表符',
  'put this value in quotes': '请给这个值加上引号',
  'check the indentation of the next line, or quote values that contain ": "':
    '请检查下一行的缩进，或给含有 ": " 的值加上引号',
  'this key appears twice: keys must be unique': '此名称出现了两次：键不能重复',
  'expected options, each as `name: value`': '每个选项应写成 `名称: 值`，使用半角冒号',
  'write `name: value`, with a space after the colon; comments begin with #':
    '请写成 `名称: 值`，使用半角冒号并在其后加空格；注释以 # 开头',

  // Fields of scenarios:
  'write `{0}` instead of `{1}`': '请把 `{1}` 改为 `{0}`',
  'write `{0}`': '请写成 `{0}`',
  'there is no field {0}: <1>': '没有字段 {0}：<1>',
  '{0} is varied twice: put its values in one list': '{0} 出现了两次：请把取值写在同一个列表中',
  'use --seed and --runs': '请使用 --seed 和 --runs',
  'Use one unit in a range, as in 1%..5%:2%.': '范围内请使用同一单位，例如 1%..5%:2%。',
  'every run would take longer: raise the limit': '每次运行的用时都会超过此值：请放宽限制',
  'unknown field {0}: <1>': '没有字段 {0}：<1>',
  'unknown {0}: <1>': '无法识别 {0}：<1>',
  'there is no design {0}: <1>': '没有协议 {0}：<1>',
  'there is no command {0}: <1>': '没有命令 {0}：<1>',
  'there is no command {0}: this protocol has no commands, so use a fault such as {1}':
    '没有命令 {0}：此协议不支持任何命令，请改用故障，例如 {1}',
  'another process writes to {0}: give each its own file':
    '另一个进程正在写入 {0}：请为每个进程使用单独的文件',
  'a cut-off line runs into another file: delete the text before {0}':
    '被截断的行与另一个文件连在了一起：请删除 {0} 之前的文本',
  'there is no node {0}: <1>': '没有节点 {0}：<1>',
  '{0} is not a file: use {1}': '没有 {0}：请用 {1}',
  'there is no {0}': '没有 {0}',
  'this design has no such option: see {0}': '此协议没有这个选项：参见 {0}',
  'did you mean {0}?': '是想用 {0} 吗？',
  'choose one of {0}': '可选值：{0}',
  'the nodes are {0} to {1} ({2} in total)': '共有 {2} 个，从 {0} 到 {1}',
  '{0} already exists': '{0} 已存在',
  '{0} exceeds the cluster size of {1} nodes': '{0} 超过了节点数 {1}',
  'this is after the run ends at {0} ms: raise {1}': '运行在此之前（{0} 毫秒）就已结束：请增大 {1}',
  'set both {0} and {1}, or neither of them': '{0} 和 {1} 须同时给出，或都不给出',
  'the repetitions would overlap: raise {0}': '各次重复会相互重叠：请增大 {0}',
  'the shares of this entry add up to more than 100%': '此项中各比例之和超过了 100%',
  'a share only picks running nodes: set {0} on the fault that this should end':
    '比例只会选中正在运行的节点：请在要结束的故障上设置 {0}',
  'churn never replaces a seed: add other nodes': '节点更替不会替换种子节点：请添加其他节点',
  'this replaces all {0} nodes within a second: use a lower rate, such as {1}':
    '这会在一秒内替换全部 {0} 个节点：请降低速率，例如 {1}',
  'this replaces more than {0} nodes: lower the rate or {1}':
    '这会替换超过 {0} 个节点：请降低速率或缩短 {1}',
  'this protocol cannot leave: use {0} or {1}': '此协议不支持主动离开：请用 {0} 或 {1}',
  'a share from 0% to 100%': '0% 到 100% 之间的比例',
  'a rate such as {0} or {1}': '速率（例如 {0} 或 {1}）',
  'this lasts until {0} ms, but the run ends at {1} ms: raise `untilMs`':
    '它持续到 {0} ms，而运行在 {1} ms 结束：请调大 `untilMs`',
  'the name of an earlier node': '前面某个节点的名称',
  'expected <0>, not nothing': '缺少此项，应为<0>',
  'expected <0>, not {1}': '应为<0>，而不是 {1}',
  'expected {0} to {1}, not {2}': '应在 {0} 到 {1} 之间，而不是 {2}',
  'a share of a core from {0} to 1, such as {1} or {2}':
    ' {0} 到 1 个核心的配额（例如 {1} 或 {2}）',
  'a number from 0 to 1, such as {0} or {1}': ' 0 到 1 的数（例如 {0} 或 {1}）',
  'milliseconds from {0} to {1}, or a time such as 5s': ' {0} 到 {1} 的毫秒数，或 5s 这样的时间',
  'milliseconds from {0}, or a time such as 5s': '不小于 {0} 的毫秒数，或 5s 这样的时间',
  '<0> from {1} to {2}': ' {1} 到 {2} 的<0>',
  '<0> from {1}': '不小于 {1} 的<0>',
  '{0} must be less than {1} ({2})': '{0} 应小于 {1}（{2}）',
  'at most {0} nodes': '最多 {0} 个节点',
  'at most {0}': '不超过 {0} 的值',
  'one of {0}': ' {0} 之一',
  '{0} for a {1}, or one of {2}': ' {0}，或 {2} 之一',
  'a whole number': '整数',
  'whole numbers': '整数',
  'an integer': '整数',
  'a number': '数字',
  'a string': '文本',
  'a quoted string': '带引号的文本',
  'a list': '列表',
  'an object': '对象',
  'true or false': ' true 或 false',
};

const PLACEHOLDER = /[{<](\d)[}>]/g;

const PATTERNS = Object.entries(ENTRIES).map(([english, chinese]) => {
  const source = english.replaceAll(/[.?()]/g, '\\$&').replaceAll(PLACEHOLDER, '(.*?)');
  return { pattern: new RegExp(`^${source}$`), chinese };
});

export function chineseError(text: string): string {
  return translated(text) ?? text;
}

/** Keeps the flags, files and fields that stand before the reason. */
function translated(text: string): string | undefined {
  const [, place, rest] = /^(.+?): (.+)$/.exec(text) ?? [];
  const placed = (): string | undefined => {
    const reason = rest && translated(rest);
    return reason && `${/^files?$/.test(place!) ? '' : `${place}: `}${reason}`;
  };
  // Words before a colon are more often the start of a sentence than the name of a file.
  return place?.includes(' ') ? (entryOf(text) ?? placed()) : (placed() ?? entryOf(text));
}

function entryOf(text: string): string | undefined {
  for (const { pattern, chinese } of PATTERNS) {
    const values = pattern.exec(text)?.slice(1);
    const parts = values?.map((value, i) => (chinese.includes(`<${i}>`) ? entryOf(value) : value));
    if (parts === undefined || parts.includes(undefined)) continue;
    return chinese.replaceAll(PLACEHOLDER, (_, index: string) => parts[Number(index)]!);
  }
  return undefined;
}
