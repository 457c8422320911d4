import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../test/support/temporary-folder.ts';
import { readTrustFile } from './trust-file.ts';

const path = join(temporaryFolder(), 'trust.yaml');
const KEY = 'ed25519:11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo';

test.each(['\n', '\r\n', '\r'])('a trust file and its text can have the line end %j', (end) => {
  const text = ['# Nodes', 'members:', '  - name: a', `    key: ${KEY}`, ''].join(end);
  writeFileSync(path, text);
  for (const given of [path, text])
    expect(readTrustFile(given).trust.members).toMatchObject([{ name: 'a' }]);
});
