import { expect, test } from 'vitest';
import { withCode } from '../../../../test/support/with-code.ts';
import { compare, REFERENCES, runsFor, type Reference } from './references.ts';
import { rumor, spreadRumors } from './rumor.ts';
import { deviation, mean } from '../../basics/statistics.ts';
import { fixedPoint, infectAndDieMessages, residueInTheory, roundsInTheory } from './theory.ts';

const nameOf = ({ mode, fanout, stop, k, nodes }: Reference): string =>
  `${mode}, fanout ${fanout}, ${stop}${k === null ? '' : ` ${k}`}, n = ${nodes}`;

test.each(REFERENCES.map((reference) => [nameOf(reference), reference] as const))(
  'as others say: %s',
  (_name, reference) => {
    for (const comparison of compare(reference, runsFor(reference), 1)) {
      const { measure, value, measured, standardError, allowed, offset } = comparison;
      expect(standardError).toBeGreaterThan(0);
      expect(Math.abs(measured - value), `${measure}: ${measured}, not ${value}`).toBeLessThan(
        allowed,
      );
      if (offset === null) continue;
      const [low, high] = reference.offset!;
      expect(offset).toBeGreaterThan(low - allowed);
      expect(offset).toBeLessThan(high + allowed);
    }
  },
);

test('the list contains all rows: rounds, infect-and-die, and two rules of rumor mongering', () => {
  const count = (stop: string) => REFERENCES.filter((reference) => reference.stop === stop).length;
  expect(count('none')).toBe(20);
  expect([count('infect-and-die'), count('feedback-counter'), count('blind-coin')]).toEqual([
    4, 5, 5,
  ]);
});

test('other rules and modes do not match the references', () => {
  const wrong = (stop: Reference['stop'], change: Partial<Reference>) => {
    const reference = REFERENCES.find((one) => one.stop === stop && one.nodes === 1000)!;
    return compare({ ...reference, ...change }, runsFor(reference), 1);
  };
  for (const { agrees } of wrong('none', { mode: 'push-pull' })) expect(agrees).toBe(false);
  const [residue] = wrong('feedback-counter', { stop: 'blind-counter', k: 2 });
  expect(residue!.agrees).toBe(false);
});

test('infect-and-die: s = e^(−k(1−s)), and k(1−s) messages per node', () => {
  const residues = [2, 3, 4, 5].map((k) => fixedPoint(k).toFixed(4));
  expect(residues).toEqual(['0.2032', '0.0595', '0.0198', '0.0070']);
  expect(fixedPoint(1)).toBe(1);
  expect(infectAndDieMessages(3)).toBeCloseTo(3 * (1 - 0.05952), 4);
});

test('any push misses a fraction of e^(−messages/node)', () => {
  for (const stop of ['feedback-coin', 'transmit-limited', 'blind-counter'] as const) {
    const options = {
      mode: 'push',
      fanout: 1,
      stop,
      k: 3,
      nodes: 10_000,
      runs: 20,
      seed: 1,
    } as const;
    const { residueMean, messagesPerNodeMean } = rumor(options);
    const theory = residueInTheory('push', 1, stop, messagesPerNodeMean)!.value;
    expect(residueMean / theory).toBeGreaterThan(0.97);
    expect(residueMean / theory).toBeLessThan(1.03);
  }
});

test.each([
  ['push', 1],
  ['push', 3],
  ['pull', 1],
  ['push-pull', 1],
] as const)(
  '%s, fanout %i, with loss: the formula is right except for a constant',
  (mode, fanout) => {
    for (const loss of [0.1, 0.4]) {
      const offset = (nodes: number, runs: number) => {
        const { result } = spreadRumors({ mode, fanout, stop: 'none', nodes, loss, runs, seed: 1 });
        const theory = roundsInTheory(mode, fanout, nodes, loss)!.value;
        return { value: result.roundsMean - theory, variance: result.roundsSd! ** 2 / runs };
      };
      const [small, large] = [offset(100, 1000), offset(10_000, 50)];
      const error = Math.sqrt(small.variance + large.variance);
      expect(Math.abs(large.value - small.value)).toBeLessThan(3 * error);
    }
  },
);

test('with loss, fewer messages arrive, and some rumors end in their first rounds', () => {
  const options = { mode: 'push', fanout: 3, stop: 'infect-and-die', nodes: 10_000 } as const;
  const runs = 400;
  const { values } = spreadRumors({ ...options, loss: 0.3, runs, seed: 1 });
  const theory = residueInTheory('push', 3, 'infect-and-die', 0, 0.3)!.value;
  const error = deviation(values.residue) / Math.sqrt(runs);
  expect(Math.abs(mean(values.residue) - theory)).toBeLessThan(3 * error);
  expect(residueInTheory('push', 2, 'infect-and-die', 0, 0.5)!.value).toBe(1);
});

test('the curve is the mean number of nodes that know, over all runs', () => {
  const options = { mode: 'push', fanout: 3, stop: 'infect-and-die', nodes: 500 } as const;
  const { known, result } = spreadRumors({ ...options, runs: 10, seed: 1 });
  expect(known[0]).toBeCloseTo(1 / 500, 12);
  expect(known).toHaveLength(result.roundsMax + 1);
  expect(known.at(-1)).toBeCloseTo(1 - result.residueMean, 12);
});

test('invalid options are refused', () => {
  const options = { mode: 'push', fanout: 1, stop: 'none', nodes: 10, runs: 1, seed: 1 } as const;
  for (const wrong of [
    { nodes: 0 },
    { runs: 0.5 },
    { fanout: 0 },
    { loss: 1 },
    { loss: Number.NaN },
    { stop: 'blind-coin' as const },
  ]) {
    expect(() => rumor({ ...options, ...wrong })).toThrow(withCode('BAD_OPTION', /^\w+: /));
  }
});
