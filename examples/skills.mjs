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
else serve(node, AGENTS[name]);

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
    await ask(node, skill, 'news travels fast').then(
      (answer) => console.log(`  ${skill} ${answer}`),
      (error) => console.log(`  ${skill}: ${error.message}`),
    );
  }
}

/** Offers each skill as a service, and reports the number of open calls as its load. */
function serve(cluster, skills) {
  for (const [skill, run] of Object.entries(skills)) {
    let open = 0;
    cluster.receive(skill, async ({ payload }) => {
      offer.setLoad(++open);
      try {
        return await run(payload);
      } finally {
        offer.setLoad(--open);
      }
    });
    const offer = cluster.services.offer(skill, { port: 0 }); // It needs no server.
  }
}

/** Calls an agent that has the skill, and up to two others if that fails. */
async function ask(cluster, skill, input) {
  const tried = [];
  let failure = new Error('no agent has this skill');
  while (tried.length < 3) {
    const instance = cluster.services.pick(skill, { exclude: tried });
    if (!instance) break;
    tried.push(instance);
    try {
      return await cluster.send(instance.member, skill, input);
    } catch (error) {
      if (error.code === 'HANDLER_FAILED') throw error;
      failure = error;
    }
  }
  throw failure;
}
