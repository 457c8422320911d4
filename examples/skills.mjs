// Agents announce their skills and find each other by them: node examples/skills.mjs
import { fork } from 'node:child_process';
import { joinCluster } from 'hearsay';

const [name = 'planner', ...seeds] = process.argv.slice(2);
const shout = (text) => `by ${name}: ${text.toUpperCase()}`;
const count = (text) => `by ${name}: ${text.split(' ').length} words`;
const AGENTS = { ash: { shout, count }, elm: { shout } };

const node = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
process.on('disconnect', () => process.exit());
if (name === 'planner') await plan();
else {
  for (const [skill, run] of Object.entries(AGENTS[name]))
    node.services.serve(skill, ({ payload }) => run(payload));
}

async function plan() {
  const start = (agent) => fork(import.meta.filename, [agent, node.self.address]);
  const [ash, elm] = Object.keys(AGENTS).map(start);
  await useSkills({ shout: 2, count: 1 });

  console.log('ash is killed');
  ash.kill('SIGKILL');
  await useSkills({ shout: 1, count: 0 });

  await node.leave();
  elm.disconnect();
}

/** Uses each skill once the expected number of agents offer it. */
async function useSkills(expected) {
  for (const [skill, agents] of Object.entries(expected)) {
    for await (const { length } of node.services.watch(skill)) if (length === agents) break;
    await node.services.send(skill, 'news travels fast', { timeoutMs: 2500 }).then(
      (answer) => console.log(`  ${skill}`, answer),
      (error) => console.log(`  ${skill}: ${error.code}`),
    );
  }
}
