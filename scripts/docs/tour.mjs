// The claims of `hearsay sim tour`, with their commands.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

const HEADS = { en: ['stop', 'claim', 'command'], zh: ['站点', '结论', '命令'] };

export async function tourTable(language) {
  const { TOUR_TEXTS } = await compiled('lab/cli/tour/tour-texts.js');
  const { commandOf } = await compiled('lab/cli/tour/visit.js');
  const stops = Object.entries(TOUR_TEXTS[language].stops);
  return table(
    HEADS[language],
    stops.map(([name, { claim }]) => [name, claim, `\`${commandOf(name)}\``]),
  );
}
