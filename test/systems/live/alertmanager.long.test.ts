/** Real Alertmanagers, which use memberlist without Serf. */
import { expect, test } from 'vitest';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinSerf } from '../../../src/systems/serf/live/join-serf.ts';
import { observeCluster } from '../../../src/systems/observe/observe-cluster.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { freePorts, startProgram, until } from './real-programs.ts';

const folder = temporaryFolder();

test('their members are listed, and a Serf member cannot join them', async (context) => {
  skipWithout(context, 'prometheus-alertmanager');
  const config = join(folder, 'alertmanager.yml');
  writeFileSync(config, 'route: {receiver: none}\nreceivers: [{name: none}]\n');
  const [gossip0, gossip1, web0, web1, own] = (await freePorts(5)).map(
    (port) => `127.0.0.1:${port}`,
  );
  for (const [gossip, web] of [
    [gossip0, web0],
    [gossip1, web1],
  ])
    startProgram('prometheus-alertmanager', [
      `--config.file=${config}`,
      `--storage.path=${join(folder, gossip!)}`,
      `--web.listen-address=${web}`,
      `--cluster.listen-address=${gossip}`,
      `--cluster.advertise-address=${gossip}`,
      ...(gossip === gossip0 ? [] : [`--cluster.peer=${gossip0}`]),
    ]);
  const addresses = async () => {
    const observer = await observeCluster({ system: 'serf', nodes: gossip0! });
    observer.close();
    return observer.members.map(({ address }) => address);
  };
  await until('both are listed', async () => {
    const found = await addresses().catch(() => []);
    return found.length === 2;
  });
  expect((await addresses()).toSorted((a, b) => a.localeCompare(b))).toEqual(
    [gossip0!, gossip1!].toSorted((a, b) => a.localeCompare(b)),
  );
  const joined = joinSerf({ name: 'js', bind: own!, seeds: gossip0! });
  await expect(joined).rejects.toMatchObject({ code: 'WRONG_CLUSTER' });
});
