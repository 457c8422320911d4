// The API: options of joinCluster, methods of a cluster, events.
import { declarations, parse } from './syntax.mjs';
import { table } from './table.mjs';

export function joinOptions() {
  const source = parse('src/cluster/options/join-cluster-options.ts');
  const { body } = declarations(source).get('JoinClusterOptions').body;
  const own = declarations(source).get('DiscoveryOptions').body.body;
  const more = own.filter(({ key }) => !body.some((each) => each.key.name === key.name));
  const rows = [...body, ...more].map((property) => [
    `\`${property.key.name}\``,
    source.docOf(property),
  ]);
  return table(['option', 'meaning'], rows);
}

export function clusterEvents() {
  const sources = ['cluster/events/events', 'membership/events', 'features/state/api/changes'].map(
    (path) => parse(`src/${path}.ts`),
  );
  const known = declarations(sources[0]);
  /** The events of a type, each with its comment. */
  const eventsOf = (name) => {
    const source = sources.find((one) => declarations(one).has(name));
    const declared = declarations(source).get(name);
    const { types } = declared.typeAnnotation;
    const statement = source.program.body.find(({ declaration }) => declaration === declared);
    if (types === undefined) return [[declared.typeAnnotation, source.docOf(statement)]];
    return types.flatMap((type) =>
      type.typeName ? eventsOf(type.typeName.name) : [[type, source.docOf(type)]],
    );
  };
  const fieldsOf = (node) => {
    switch (node.type) {
      case 'TSTypeLiteral':
        return node.members;
      case 'TSParenthesizedType':
        return fieldsOf(node.typeAnnotation);
      case 'TSIntersectionType':
        return node.types.flatMap(fieldsOf);
      case 'TSTypeReference':
        return known.get(node.typeName.name).body.body;
      default:
        throw new Error(`events.ts: ${node.type}`);
    }
  };
  const rows = eventsOf('ClusterEvent').map(([event, doc]) => {
    const [type, ...fields] = fieldsOf(event);
    return [
      `\`${type.typeAnnotation.typeAnnotation.literal.value}\``,
      fields.map(({ key }) => `\`${key.name}\``).join(', ') || '–',
      doc || '–',
    ];
  });
  const rank = ([type]) => (type.startsWith('`member-') ? 0 : 1);
  return table(
    ['event', 'fields', 'when'],
    rows.toSorted((a, b) => rank(a) - rank(b)),
  );
}

/** For each page: its names in `Cluster`, and its classes with the name of their object. */
export const METHOD_TABLES = {
  membership: {
    names: 'members self phase zones join leave synced closed setTags evict',
    classes: [['src/membership/api/members.ts', 'Members', 'cluster.members']],
  },
  state: {
    names: 'state stateOf map everywhere',
    classes: [
      ['src/features/state/api/state.ts', 'MemberState', 'cluster.stateOf(member)'],
      ['src/features/state/api/key-value-view.ts', 'KeyValueView', 'view'],
      ['src/features/state/api/state.ts', 'OwnState', 'cluster.state'],
      ['src/features/state/api/shared-map.ts', 'SharedMap', 'cluster.map'],
      ['src/features/state/api/everywhere.ts', 'Everywhere', 'cluster.everywhere'],
    ],
  },
  topics: {
    names: 'topic traced trace',
    classes: [['src/features/topics/api/topic.ts', 'Topic', 'topic']],
  },
  queries: { names: 'query answer' },
  send: { names: 'send notify receive' },
  locks: { names: 'lock singleton runOnce locks lockStatus' },
  services: {
    names: 'services',
    classes: [['src/features/services/api/services.ts', 'Services', 'cluster.services']],
  },
  cache: { names: 'cache', classes: [['src/features/cache/api/cache.ts', 'Cache', 'cache']] },
  ring: { names: 'ring', classes: [['src/features/ring/api.ts', 'Ring', 'ring']] },
};

/** Methods and properties of one feature. */
export function featureMethods({ names, classes = [] }) {
  return methodTable([
    ...clusterMembers().filter(({ name }) => names.split(' ').includes(name)),
    ...classes.flatMap((declared) => publicMembers(...declared)),
  ]);
}

/** Methods and properties of a cluster that belong to no feature. */
export function nodeMethods() {
  const taken = Object.values(METHOD_TABLES).flatMap(({ names }) => names.split(' '));
  return methodTable(clusterMembers().filter(({ name }) => !taken.includes(name)));
}

function clusterMembers() {
  return publicMembers('src/cluster/cluster.ts', 'Cluster', 'cluster');
}

function methodTable(members) {
  const rows = members.map(({ call, what }) => [`\`${call}\``, what || '–']);
  return table(['', 'what it does or is'], rows);
}

function publicMembers(path, name, object) {
  const source = parse(path);
  const { body } = declarations(source).get(name).body;
  return body
    .filter(({ key, kind }) => key.type === 'Identifier' && kind !== 'constructor')
    .filter((member, i, all) => source.docOf(member) || all[i - 1]?.key.name !== member.key.name)
    .map((member) => {
      const isMethod = member.type === 'MethodDefinition' && member.kind === 'method';
      const takes = isMethod ? `(${parameters(member)})` : '';
      const doc = source
        .docOf(member)
        .replaceAll(/ ?@(throws|typeParam)[^@]*/g, ' ')
        .trim();
      const what = doc.replaceAll(/\.? ?@param (\w+)/g, '. `$1`:');
      return { name: member.key.name, call: `${object}.${member.key.name}${takes}`, what };
    });
}

function parameters({ value }) {
  return value.params
    .map((param) => (param.type === 'AssignmentPattern' ? param.left : param))
    .map((param) => param.name ?? 'options')
    .join(', ');
}
