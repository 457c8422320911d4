/** The agent's clock. The times that it reports can't be compared with the browser's. */
let offsetMs = performance.timeOrigin;

/** Milliseconds since 1970. Follows the browser's clock until the agent has answered. */
export function agentNow(): number {
  return offsetMs + performance.now();
}

export function setAgentClock(now: number): void {
  offsetMs = now - performance.now();
}
