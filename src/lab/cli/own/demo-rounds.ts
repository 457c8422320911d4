/** The end of the demo: how the simulator says that gossip scales beyond a few processes. */
import { pasteable } from '../../../cli/invocation.ts';
import type { Language } from '../../../cli/text/language.ts';
import { estimateConverge } from '../../studies/membership/converge.ts';
import { alignedTable } from '../text/results.ts';

const SIZES = [10, 100, 1000, 10_000];
/** The classic experiment, in the model. The runs take about a second together. */
const SETTING = { mode: 'push', fanout: 3, peers: 2, loss: 0, seed: 1 } as const;
const COMMAND = `hearsay sim converge --classic --nodes ${SIZES.join()} --fanout 3`;

const TEXTS = {
  en: {
    head: 'Gossip also scales. Simulated rounds until all agents know each other:',
    agents: 'agents',
    rounds: 'rounds',
    next: 'Try next:',
  },
  zh: {
    head: 'gossip 也适用于大规模集群。模拟中，所有节点互相认识所需的轮数：',
    agents: '节点数',
    rounds: '轮数',
    next: '接下来可以试试：',
  },
};

export function roundsText(language: Language): string {
  const { agents, head, next, rounds } = TEXTS[language];
  const rows = SIZES.map((nodes) => ({
    [agents]: nodes.toLocaleString('en'),
    [rounds]: estimateConverge({ ...SETTING, nodes }).rounds,
  }));
  const commands = ['hearsay sim tour', COMMAND, 'hearsay playground --open'].map(
    (line) => `  ${pasteable(line)}\n`,
  );
  const text = `${head}\n\n${alignedTable(rows)}\n${next}\n${commands.join('')}`;
  return `\n${text.replaceAll(/^(?=.)/gm, '  ')}`;
}
