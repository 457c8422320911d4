import type { ValueVersion } from './messages.ts';

/** A read or a write that this node coordinates. A write reads first. */
export interface OpenRequest {
  readonly id: number;
  readonly key: string;
  /** Undefined for a read. */
  readonly value: string | undefined;
  readonly isWriting: boolean;
  readonly sinceMs: number;
  /** Number of answers that are needed. */
  readonly needed: number;
  readonly answers: number;
  readonly versions: readonly ValueVersion[];
}

export class OpenRequests extends Map<number, OpenRequest> {
  /** Counts an answer. Removes and returns the request if it was the last one needed. */
  answer(id: number, more: readonly ValueVersion[] = []): OpenRequest | undefined {
    const known = this.get(id);
    if (known === undefined) return undefined;
    const answers = known.answers + 1;
    const request = { ...known, answers, versions: [...known.versions, ...more] };
    this.set(id, request);
    if (answers < request.needed) return undefined;
    this.delete(id);
    return request;
  }

  /** Removes and returns the requests that were opened before a time. */
  takeBefore(atMs: number): OpenRequest[] {
    const late = [...this.values()].filter(({ sinceMs }) => sinceMs <= atMs);
    for (const { id } of late) this.delete(id);
    return late;
  }
}
