/** The counters of the agent over time. The browser tab keeps them across a reload. */
import { signal } from '@preact/signals';
import type { AgentInfo } from '../../../src/agent/client/agent-info.ts';
import { agentNow } from './agent-clock.ts';
import { sampleOf, type Sample } from './rates.ts';

/** Oldest first. */
export const samples = signal<readonly Sample[]>([]);

/** True if there are enough samples for a line: two rates need three. */
export function hasChart(): boolean {
  return samples.value.length >= 3;
}

/** Ignores a report within `gapMsMin` of the last, because rates over a short time would jump. */
export function addSample(info: AgentInfo, gapMsMin: number): void {
  const at = agentNow();
  if (samples.value.length === 0) samples.value = storedSamples(info);
  if (Math.abs(at - (samples.value.at(-1)?.at ?? 0)) < gapMsMin) return;
  samples.value = [...samples.value, sampleOf(info, at)].slice(-SAMPLES_MAX);
  try {
    sessionStorage.setItem(keyOf(info), JSON.stringify(samples.value));
  } catch {
    // With a full storage, the samples last until the next reload.
  }
}

function storedSamples(info: AgentInfo): Sample[] {
  try {
    const stored = JSON.parse(sessionStorage.getItem(keyOf(info)) ?? '[]') as Sample[];
    return stored.filter(({ at }) => agentNow() - at < AGE_MS_MAX);
  } catch {
    return [];
  }
}

/** Another agent or release can answer at the same address later. */
function keyOf({ cluster, name, version }: AgentInfo): string {
  return JSON.stringify(['traffic', cluster, name, version]);
}

/** Ten minutes, or more if the browser slows the timers of a hidden tab. */
const SAMPLES_MAX = 120;
/** A hidden tab takes a sample each minute. */
const AGE_MS_MAX = SAMPLES_MAX * 60_000;
