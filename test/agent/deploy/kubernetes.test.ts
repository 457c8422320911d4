/** Checks manifests by the published schema of Kubernetes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import { ConfigFile } from '../../../src/agent/options/config-file.ts';
import { root } from '../../support/ensure-built.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const folder = temporaryFolder();
const schema = JSON.parse(
  readFileSync(new URL('kubernetes-schema.json', import.meta.url), 'utf8'),
) as z.core.JSONSchema.BaseSchema;

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly data?: Readonly<Record<string, string>>;
}

function read(path: string): Manifest[] {
  const text = readFileSync(join(root, 'examples', path), 'utf8');
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest);
}

/** Returns why Kubernetes would refuse the manifest. */
function problems(manifest: Manifest): string[] {
  const { apiVersion, kind } = manifest;
  const [group, version] = apiVersion.includes('/') ? apiVersion.split('/') : ['core', apiVersion];
  const $ref = `#/$defs/io.k8s.api.${group}.${version}.${kind}`;
  const checked = z.fromJSONSchema({ ...schema, $ref }).safeParse(manifest);
  return checked.error?.issues.map(({ path, message }) => `${path.join('.')}: ${message}`) ?? [];
}

test.each(['app/kubernetes.yaml', 'deploy/kubernetes.yaml', 'sweep/kubernetes.yaml'])(
  '%s is valid',
  (path) => {
    // The schema lacks these kinds. A long test gives them to a real API server.
    for (const manifest of read(path).filter(({ kind }) => !/^(Role|ServiceAccount)/.test(kind)))
      expect([manifest.kind, problems(manifest)]).toEqual([manifest.kind, []]);
  },
);

test('the StatefulSet of the recipe for feature flags is valid', () => {
  const page = readFileSync(join(root, 'docs/recipes/feature-flags.md'), 'utf8');
  const [document] = parseAllDocuments(/```yaml\n(.*?)```/s.exec(page)![1]!);
  expect(problems(document!.toJS() as Manifest)).toEqual([]);
});

test('the agent accepts the options in the ConfigMap', () => {
  const { data = {} } = read('deploy/kubernetes.yaml').find(({ kind }) => kind === 'ConfigMap')!;
  const file = join(folder, 'agent.yaml');
  writeFileSync(file, data['agent.yaml']!);
  expect(new ConfigFile(file).config).toMatchObject({ seeds: ['hearsay'], retry: true });
});
