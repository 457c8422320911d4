// Messages and options of the protocol, from their sources.
import { globSync } from 'node:fs';
import { root } from '../checkout.mjs';
import { compiled } from './files.mjs';
import { declarations, literal, parse } from './syntax.mjs';
import { table } from './table.mjs';

const design = 'src/membership';
const MESSAGE_FILES = ['src/features/**/*messages.ts', `${design}/wire/*-{messages,codec}.ts`];
/** These options only switch off a part of failure detection, for experiments. */
const SWITCHES = new Set([
  'localHealth',
  'nacks',
  'dynamicSuspicion',
  'tellSuspect',
  'streamProbe',
  'refusal',
  'lastQuestion',
  'pauseGuard',
  'doubt',
]);

/** Membership messages. Bytes exclude the updates. */
export async function hearsayMessages() {
  const { MESSAGE_BYTES } = await compiled('membership/wire/codec.js');
  const source = parse(`${design}/wire/messages.ts`);
  const known = declarations(source);
  const names = (union) =>
    known.get(union).typeAnnotation.types.map(({ typeName }) => typeName.name);
  const [packets, streams] = [names('PacketMessage'), names('StreamMessage')];
  const rows = [...new Set([...packets, ...streams])].map((name) => {
    const members = known.get(name).body.body;
    const type = members[0].typeAnnotation.typeAnnotation.literal.value;
    const fields = members.slice(1).map(({ key }) => key.name);
    const ways = [packets.includes(name) && 'packet', streams.includes(name) && 'stream'];
    return [
      `\`${type}\``,
      ways.filter(Boolean).join(', '),
      fields.join(', ') || '–',
      MESSAGE_BYTES[type],
      source.docOf(exported(source, known.get(name))) || '–',
    ];
  });
  return table(['message', 'by', 'fields', 'bytes', 'meaning'], rows, {
    right: [false, false, false, true],
  });
}

/** Messages of the features, by their number on the wire. */
export async function featureMessages() {
  const rows = [];
  const { FEATURE_TYPES } = await compiled('cluster/protocol/codec.js');
  for (const path of globSync(MESSAGE_FILES, { cwd: root })) {
    const source = parse(path);
    for (const statement of source.program.body) {
      const { body, type } = statement.declaration ?? {};
      const [first, ...members] = type === 'TSInterfaceDeclaration' ? body.body : [];
      const kind = first?.typeAnnotation.typeAnnotation;
      const names = (kind?.types ?? [kind]).map((each) => each?.literal?.value);
      const fields = members.map(({ key }) => key?.name).join(', ');
      for (const name of names.filter((each) => each && FEATURE_TYPES.includes(each))) {
        rows.push([FEATURE_TYPES.indexOf(name), `\`${name}\``, fields || '–']);
      }
    }
  }
  const missing = FEATURE_TYPES.filter((name, i) => name && !rows.some(([number]) => number === i));
  if (missing.length > 0) throw new Error(`no file of messages declares ${missing.join(', ')}`);
  const inOrder = rows.toSorted(([a], [b]) => a - b);
  return table(['no.', 'message', 'fields'], inOrder, { right: [true] });
}

/** A declaration's doc stands before its `export`. */
function exported({ program }, node) {
  return program.body.find(({ declaration }) => declaration === node) ?? node;
}

export const hearsayOptions = () => optionTable(() => true);
export const tuningOptions = () => optionTable((name) => !SWITCHES.has(name));

/** Options with their presets, their range and what they mean. */
async function optionTable(isShown) {
  const { PRESETS } = await compiled('membership/contract/config.js');
  const source = parse(`${design}/contract/config.ts`);
  const known = declarations(source);
  const imported = Object.entries(await compiled('core'));
  const options = known.get('OPTIONS').expression;
  const ranges = literal(options, new Map([...imported, ...known]));
  const shown = options.properties.filter(({ key }) => isShown(key.name));
  const rows = shown.map((property) => {
    const name = property.key.name;
    const values = ['lan', 'wan', 'local'].map((preset) => show(PRESETS[preset][name]));
    const range = (ranges[name].range ?? []).map(show).join(' … ');
    return [`\`${name}\``, ...values, range, source.docOf(property)];
  });
  return table(['option', 'lan', 'wan', 'local', 'range', 'meaning'], rows);
}

function show(value) {
  if (typeof value === 'boolean') return value ? 'on' : 'off';
  if (typeof value === 'number') return String(value).replaceAll(/\B(?=(\d{3})+$)/g, ',');
  return String(value);
}
