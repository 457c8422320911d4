// Agents announce their skills and find each other by them: node examples/skills.mjs
import { fork } from 'node:child_process';
import { joinCluster } from 'hearsay';

const SKILLS = {
  shout: (text) => text.toUpperCase(),
  count: (text) => `${text.split(' ').length} words`,
  reverse: (text) => text.split(' ').reverse().join(' '),
};
const AGENTS = { ash: ['shout', 'count'], elm: ['shout'], fir: ['reverse'] };

const [name = 'planner', ...seeds] = process.argv.slice(2);
const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
await (name === 'planner' ? planner() : agent());

function agent() {
  for (const skill of AGENTS[name]) cluster.receive(skill, ({ payload }) => SKILLS[skill](payload));
  cluster.state.set('skills', AGENTS[name]);
  process.on('disconnect', () => process.exit());
}

async function planner() {
  const start = (agent) => fork(import.meta.filename, [agent, cluster.self.address]);
  const [ash, ...others] = Object.keys(AGENTS).map(start);
  await untilAgents(3);
  await useAllSkills('news travels fast');

  console.log('ash is killed');
  ash.kill('SIGKILL');
  await untilAgents(2);
  await useAllSkills('news travels fast');

  await cluster.leave();
  for (const child of others) child.disconnect();
}

async function untilAgents(count) {
  for await (const { member, value } of cluster.everywhere.watch('skills')) {
    console.log(value ? `${member.name} can ${value.join(' and ')}` : `${member.name} is gone`);
    if (cluster.everywhere.get('skills').length === count) return;
  }
}

async function useAllSkills(text) {
  for (const skill of Object.keys(SKILLS)) {
    const [found] = cluster.everywhere.find('skills', (skills) => skills.includes(skill));
    if (found === undefined) console.log(`  ${skill}: no agent has this skill`);
    else
      console.log(
        `  ${skill} by ${found.member.name}:`,
        await cluster.send(found.member, skill, text),
      );
  }
}
