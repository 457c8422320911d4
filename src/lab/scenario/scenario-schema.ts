import { z } from 'zod';
import { scenarioFormat } from '../../sim/scenario/scenario-format.ts';
import { DESIGN_OPTIONS } from '../designs/design-options.ts';
import { SYSTEM_NAMES, systemTitle } from '../designs/system-names.ts';

type JsonSchema = Readonly<Record<string, unknown>>;

/** The JSON schema of scenario files, with the names and options of all designs. */
export function schemaWithDesigns(): JsonSchema {
  const schema = z.toJSONSchema(scenarioFormat, { target: 'draft-7', io: 'input' });
  const { definitions, properties } = schema as Record<string, Record<string, JsonSchema>>;
  const examples = Object.entries(SYSTEM_NAMES).flatMap(([key, { aliases }]) => [key, ...aliases]);
  return {
    title: 'hearsay scenario',
    ...schema,
    properties: { ...properties, design: { ...properties!['design'], examples } },
    definitions: { ...definitions, config: { type: 'object', properties: optionSchemas() } },
  };
}

/** An option that several designs have gets a line for each. */
function optionSchemas(): JsonSchema {
  const all = Object.entries(DESIGN_OPTIONS).flatMap(([design, options]) =>
    options.map(({ name, default: value, native, en = 'See docs/contributing/protocol.md.' }) => {
      const owner = systemTitle(design) + (native === undefined ? '' : ` (${native})`);
      const type = name.endsWith('Ms') ? ['number', 'string'] : typeof value;
      return { name, type, line: `${owner}: ${en} Default: ${JSON.stringify(value)}.` };
    }),
  );
  return Object.fromEntries(
    Array.from(
      Map.groupBy(all, ({ name }) => name),
      ([name, same]) => [
        name,
        { type: same[0]!.type, description: same.map(({ line }) => line).join('\n') },
      ],
    ),
  );
}
