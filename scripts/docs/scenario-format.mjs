// The format of scenario files: its JSON schema, and the tables of docs/reference/scenarios.md.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

export async function scenarioSchemaFile() {
  return `${JSON.stringify(await scenarioSchema(), undefined, 1)}\n`;
}

export async function scenarioFields() {
  return fieldTable(await scenarioSchema());
}

export async function scenarioNodeFields() {
  const [, list] = (await scenarioSchema()).properties.nodes.anyOf;
  return fieldTable(list.items);
}

export async function scenarioNetworkFields() {
  return fieldTable((await scenarioSchema()).properties.network);
}

/** The options of all models. Those of hearsay are in the reference of its protocol. */
export async function designOptions() {
  const { DESIGN_OPTIONS } = await compiled('lab/designs/design-options.js');
  const { SYSTEM_NAMES } = await compiled('lab/designs/system-names.js');
  const code = (value = '') => (value === '' ? '–' : `\`${value}\``);
  const models = Object.entries(SYSTEM_NAMES).filter(([key]) => key !== 'hearsay');
  const head = ['option', 'default', 'native name', 'meaning'];
  const sections = models.map(([key, { title, aliases }]) => {
    const rows = DESIGN_OPTIONS[key].map((one) => [
      code(one.name),
      code(one.default),
      code(one.native),
      one.en,
    ]);
    const names = [key, ...aliases].map(code).join(', ');
    return `## ${title}\n\nNames for \`design\`: ${names}.\n\n${table(head, rows)}`;
  });
  return sections.join('\n\n');
}

async function scenarioSchema() {
  const { schemaWithDesigns } = await compiled('lab/scenario/scenario-schema.js');
  return schemaWithDesigns();
}

function fieldTable({ properties, required = [] }) {
  const rows = Object.entries(properties).map(([name, { allOf, description }]) => [
    `\`${name}${required.includes(name) ? '' : '?'}\``,
    description ?? allOf?.[0].description ?? '–',
  ]);
  return table(['Field', 'Meaning'], rows);
}
