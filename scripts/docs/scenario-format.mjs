// The format of scenario files: its JSON schema, and the tables of docs/lab/predict.md.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

export async function scenarioSchemaFile() {
  const { scenarioSchema } = await compiled('sim/scenario/scenario-format.js');
  return `${JSON.stringify(scenarioSchema, undefined, 1)}\n`;
}

export async function scenarioFields() {
  const { scenarioSchema } = await compiled('sim/scenario/scenario-format.js');
  return fieldTable(scenarioSchema);
}

export async function scenarioNodeFields() {
  const { scenarioSchema } = await compiled('sim/scenario/scenario-format.js');
  const [, list] = scenarioSchema.properties.nodes.anyOf;
  return fieldTable(list.items);
}

export async function scenarioNetworkFields() {
  const { scenarioSchema } = await compiled('sim/scenario/scenario-format.js');
  return fieldTable(scenarioSchema.properties.network);
}

function fieldTable({ properties, required }) {
  const rows = Object.entries(properties).map(([name, { description }]) => [
    `\`${name}${required.includes(name) ? '' : '?'}\``,
    description ?? '–',
  ]);
  return table(['field', 'meaning'], rows);
}
