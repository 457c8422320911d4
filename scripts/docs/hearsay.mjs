// Messages and options of the protocol, from their sources.
import { compiled } from './files.mjs';
import { declarations, literal, parse } from './syntax.mjs';
import { table } from './table.mjs';

const design = 'src/membership';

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
  const modules = [
    ...['', 'value-', 'mail-', 'replica-', 'locked-'].map((kind) => `state/wire/${kind}messages`),
    ...['topics/wire', 'queries', 'send', 'cache', 'run-once', 'locks/contract', 'channel'].map(
      (folder) => `${folder}/messages`,
    ),
  ];
  const { FEATURE_TYPES } = await compiled('cluster/protocol/codec.js');
  for (const path of [
    ...modules.map((name) => `features/${name}.ts`),
    'membership/wire/identity-messages.ts',
    'membership/wire/digest-codec.ts',
    'membership/wire/wave-codec.ts',
  ]) {
    const source = parse(`src/${path}`);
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
  const inOrder = rows.toSorted(([a], [b]) => a - b);
  return table(['no.', 'message', 'fields'], inOrder, { right: [true] });
}

/** A declaration's doc stands before its `export`. */
function exported({ program }, node) {
  return program.body.find(({ declaration }) => declaration === node) ?? node;
}

/** Every option with its presets, its range and what it means. */
export async function hearsayOptions() {
  const { PRESETS } = await compiled('membership/contract/config.js');
  const source = parse(`${design}/contract/config.ts`);
  const known = declarations(source);
  const imported = Object.entries(await compiled('core'));
  const options = known.get('OPTIONS').expression;
  const ranges = literal(options, new Map([...imported, ...known]));
  const rows = options.properties.map((property) => {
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
