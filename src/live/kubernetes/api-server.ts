/** Calls the API server of Kubernetes by HTTPS, with the service account of this pod. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import type { Agent } from 'node:https';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { causeText } from '../../cluster/discovery/returned-seeds.ts';
import { isObject } from '../../core/arguments.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import type { Variables } from '../discovery/plan.ts';
import { afterInput } from '../event-loop.ts';

export interface ApiRequest {
  readonly method: 'GET' | 'PATCH';
  readonly path: string;
  readonly body?: { readonly type: string; readonly value: object } | undefined;
  readonly signal: AbortSignal;
}

export interface ApiAnswer {
  readonly status: number;
  /** Empty if the answer is no object in JSON. */
  readonly body: Readonly<Record<string, unknown>>;
  /** Clock of the server in ms since 1970, rounded down to a second. */
  readonly wallMs: number | undefined;
}

export class ApiServer {
  /** Namespace of this pod. */
  readonly namespace: string;
  readonly #host: string;
  readonly #port: string;
  readonly #folder: string;
  #agent: Agent | undefined;
  /** The last answer that asked for a pause. */
  #pause: { readonly untilMs: number; readonly answer: ApiAnswer } | undefined;

  /**
   * @param folder has the files of the service account
   * @throws UsageError REFEREE_FAILED outside of a pod, or in one without a service account
   */
  constructor(variables: Variables, folder = ACCOUNT_FOLDER) {
    this.#host = variables['KUBERNETES_SERVICE_HOST']?.trim() ?? '';
    this.#port = variables['KUBERNETES_SERVICE_PORT']?.trim() || '443';
    this.#folder = folder;
    if (this.#host === '') {
      const what = 'KUBERNETES_SERVICE_HOST is not set, so this process is not running in a pod';
      throw refereeError(what, 'use the Kubernetes referee only inside a pod', UsageError);
    }
    this.namespace = this.#read('namespace');
  }

  /** Resolves with any status. Rejects with REFEREE_FAILED if there is no answer. */
  async call(request: ApiRequest): Promise<ApiAnswer> {
    request.signal.throwIfAborted();
    if (this.#pause !== undefined && performance.now() < this.#pause.untilMs) {
      return { ...this.#pause.answer, wallMs: undefined };
    }
    // The kubelet replaces both files while the pod runs.
    const [token, ca] = [this.#read('token'), this.#read('ca.crt')];
    const controller = new AbortController();
    const abort = (): void => controller.abort();
    request.signal.addEventListener('abort', abort);
    const cancelLimit = afterInput(ANSWER_MS_MAX, abort, () => 0);
    try {
      return await this.#send({ ...request, signal: controller.signal }, token, ca);
    } catch (error) {
      request.signal.throwIfAborted();
      throw controller.signal.aborted ? this.#silenceError() : this.#connectionError(error);
    } finally {
      cancelLimit();
      request.signal.removeEventListener('abort', abort);
    }
  }

  /** Describes an answer that the caller has no use for. */
  errorOf({ status, body }: ApiAnswer): HearsayError {
    const said = typeof body['message'] === 'string' ? ` (${causeText(body['message'])})` : '';
    if (status === 401) {
      const advice =
        "check that the pod's ServiceAccount exists; if it was recreated, replace the pod";
      return refereeError(`${this.#name} rejected this pod's token (401)`, advice);
    }
    if (status === 429) {
      const advice =
        'lower its load, or give this ServiceAccount a FlowSchema with higher priority';
      return refereeError(`${this.#name} is receiving too many requests (429)`, advice);
    }
    const advice =
      status >= 500
        ? 'check the health of the control plane and of etcd'
        : 'check admission rules, quotas, and proxies between this pod and the server';
    return refereeError(`${this.#name} returned unexpected status ${status}${said}`, advice);
  }

  async #send(request: ApiRequest, token: string, ca: string): Promise<ApiAnswer> {
    // Applications outside of Kubernetes do not load HTTP.
    const https = await import('node:https');
    // An idle socket of an agent does not keep the process alive.
    this.#agent ??= new https.Agent({ keepAlive: true, timeout: IDLE_MS_MAX });
    const { method, path, body, signal } = request;
    const headers = {
      authorization: `Bearer ${token}`,
      accept: 'application/json',
      'user-agent': 'hearsay',
      ...(body && { 'content-type': body.type }),
    };
    const target = { host: this.#host, port: this.#port, ca, agent: this.#agent };
    const sent = https.request({ ...target, method, path, headers, signal });
    // The response reports an error that follows its head.
    sent.on('error', () => {}).end(body && JSON.stringify(body.value));
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    let text = '';
    for await (const chunk of response.setEncoding('utf8')) text += chunk;
    const wallMs = Date.parse(response.headers.date ?? '') || undefined;
    const answer = { status: response.statusCode ?? 0, body: parseObject(text), wallMs };
    const pauseMs = Math.min(Number(response.headers['retry-after']) * 1000, PAUSE_MS_MAX);
    if (answer.status === 429 && pauseMs > 0) {
      this.#pause = { untilMs: performance.now() + pauseMs, answer };
    }
    return answer;
  }

  get #name(): string {
    const host = isIPv6(this.#host) ? `[${this.#host}]` : this.#host;
    return `the Kubernetes API server at ${host}:${this.#port}`;
  }

  #silenceError(): HearsayError {
    const what = `${this.#name} did not answer within ${ANSWER_MS_MAX / 1000} s`;
    return refereeError(what, REACH_ADVICE);
  }

  #connectionError(error: unknown): HearsayError {
    const { code = '' } = error as NodeJS.ErrnoException;
    const why = causeText(error);
    if (!/CERT|SIGNATURE|ISSUER/.test(code)) {
      return refereeError(`${this.#name} cannot be reached (${why})`, REACH_ADVICE);
    }
    const advice = `check ${join(this.#folder, 'ca.crt')}, and that no proxy terminates TLS`;
    return refereeError(`the certificate of ${this.#name} is not trusted (${why})`, advice);
  }

  #read(file: string): string {
    const path = join(this.#folder, file);
    let code: string | undefined;
    try {
      const text = readFileSync(path, 'utf8').trim();
      if (text !== '') return text;
    } catch (error) {
      code = (error as NodeJS.ErrnoException).code;
    }
    if (code === undefined || code === 'ENOENT') {
      const advice = 'set automountServiceAccountToken: true for this pod';
      throw refereeError(`${path} is missing or empty`, advice, UsageError);
    }
    const advice =
      code === 'EACCES' ? "set fsGroup in the pod's securityContext" : 'check that it is readable';
    throw refereeError(`${path} cannot be read (${code})`, advice);
  }
}

/** A `UsageError` ends a join at once, because waiting cannot help. */
export function refereeError(
  what: string,
  advice: string,
  Kind: typeof HearsayError = HearsayError,
): HearsayError {
  return new Kind('REFEREE_FAILED', `${what}: ${advice}`);
}

function parseObject(text: string): ApiAnswer['body'] {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? (value as ApiAnswer['body']) : {};
  } catch {
    return {};
  }
}

const ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';
const REACH_ADVICE =
  'check that it is running, and that no NetworkPolicy blocks this pod from reaching it';
/** Less than the node waits for a referee, so that the message can name the server. */
const ANSWER_MS_MAX = 4000;
/** Above the interval of discovery, and below the 90 s after which the server closes a socket. */
const IDLE_MS_MAX = 60_000;
/** Limit for Retry-After. After a longer pause, all locks would be lost. */
const PAUSE_MS_MAX = 5000;
