// Rounds until every node knows every node, as `hearsay sim converge` draws them.
import { compiled } from './files.mjs';

const nodes = [5, 10, 20, 50, 100, 200, 500, 1000];
const seeds = Array.from({ length: 40 }, (_, i) => i + 1);

export async function convergePicture() {
  const { estimateConverge } = await compiled('entries/lab.js');
  const { convergeChart } = await compiled('lab/cli/charts/converge-chart.js');
  const { chartSvg } = await compiled('lab/cli/charts/render-chart.js');
  const { english } = await compiled('lab/cli/text/english.js');
  const results = [0, 0.1, 0.3].flatMap((loss) =>
    nodes.flatMap((size) =>
      [1, 2, 3, 5].flatMap((fanout) =>
        seeds.map((seed) => estimateConverge({ mode: 'push', nodes: size, fanout, loss, seed })),
      ),
    ),
  );
  return `${await chartSvg(convergeChart(results, english))}\n`;
}
