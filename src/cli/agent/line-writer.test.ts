import { expect, test } from 'vitest';
import { LineWriter } from './line-writer.ts';

/** Standard stream. It accepts lines again after an error, unlike other streams of Node.js. */
class Output {
  text = '';
  failure: Error | undefined;
  isReaderStopped = false;
  writableLength = 0;

  write(text: string, done: (error?: Error) => void): void {
    if (this.isReaderStopped) this.writableLength += text.length;
    else if (this.failure === undefined) this.text += text;
    done(this.failure);
  }
}

test('lines that cannot be written are counted in the next one that can', () => {
  const output = new Output();
  const writer = new LineWriter(output);
  writer.write('one\n');
  output.failure = new Error('no space left on device');
  for (const line of ['two\n', 'three\n', 'four\n']) writer.write(line);
  output.failure = undefined;
  writer.write('five\n');
  expect(output.text).toBe('one\n… 3 lines lost\nfive\n');
});

test('a reader that has stopped does not fill the memory', () => {
  const output = new Output();
  const writer = new LineWriter(output);
  output.isReaderStopped = true;
  for (let i = 0; i < 100; i++) writer.write('x'.repeat(2 ** 16));
  expect(output.writableLength).toBe(17 * 2 ** 16);
  Object.assign(output, { isReaderStopped: false, writableLength: 0 });
  writer.write('end\n');
  expect(output.text).toBe('… 83 lines lost\nend\n');
});

test('a paused terminal does not stop the process', () => {
  const calls: boolean[] = [];
  const _handle = { setBlocking: (isBlocking: boolean) => calls.push(isBlocking) };
  const writer = new LineWriter(Object.assign(new Output(), { _handle }));
  writer.write('one\n');
  expect(calls).toEqual([false]);
});

test('lost lines are reported in the format of the others', () => {
  const output = new Output();
  const writer = new LineWriter(output, (lost) => `{"lost":${lost}}\n`);
  output.failure = new Error('no space left on device');
  writer.write('{}\n');
  output.failure = undefined;
  writer.write('{}\n');
  expect(output.text).toBe('{"lost":1}\n{}\n');
});
