// What each role may do, and the troubles of a node, from the tables that nodes use.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

const code = (text) => `\`${text}\``;

export async function roleTable() {
  const { RIGHTS } = await compiled('membership/trust/rights.js');
  const { BLANK_ROLE, BUILT_IN_ROLES } = await compiled('cluster/options/role-schema.js');
  const { ROUTES } = await compiled('agent/routes/routes.js');
  const tokens = new Map(ROUTES.map(({ method, path, role }) => [`${method} ${path}`, role]));
  const cell = (value) =>
    [undefined, true, '*'].includes(Array.isArray(value) ? value.join() : value) ? 'all' : 'none';
  const rows = Object.entries(RIGHTS).map(([right, { routes, target, verb }]) => [
    code(right),
    `${verb} ${target}`,
    ...[...Object.values(BUILT_IN_ROLES), BLANK_ROLE].map((role) => cell(role[right])),
    routes.map((route) => `${code(route)} (${tokens.get(route)})`).join(', '),
  ]);
  const roles = Object.keys(BUILT_IN_ROLES).map(code);
  return table(['Field', 'Permission to', ...roles, 'If omitted', 'HTTP route (token)'], rows);
}

export async function troubleTable() {
  const { TROUBLES } = await compiled('cluster/trouble-causes.js');
  const { isDisabling } = await compiled('membership/members/quality.js');
  const rows = Object.entries(TROUBLES).map(([cause, meaning]) => [
    code(cause),
    isDisabling(cause) ? 'no' : 'yes',
    isDisabling(cause) || cause === 'suspected' ? 'unsound' : 'sound',
    meaning,
  ]);
  return table(['cause', 'ready', 'quality', 'what is wrong with the node'], rows);
}
