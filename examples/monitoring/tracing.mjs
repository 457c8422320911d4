// Turns the calls of hearsay into spans of OpenTelemetry: node --import ./tracing.mjs app.mjs
// OTEL_SERVICE_NAME names the application, and OTEL_EXPORTER_OTLP_ENDPOINT its collector.
import { AsyncLocalStorage } from 'node:async_hooks';
import { tracingChannel } from 'node:diagnostics_channel';
import {
  context,
  propagation,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import {
  CompositePropagator,
  W3CBaggagePropagator,
  W3CTraceContextPropagator,
} from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import {
  detectResources,
  resourceAttributesEnvDetector,
  serviceNameEnvDetector,
} from '@opentelemetry/resources';
import { BatchSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';

// A channel makes a span active through an AsyncLocalStorage, and the SDK keeps its own private.
const storage = new AsyncLocalStorage();
class ContextManager extends AsyncLocalStorageContextManager {
  active() {
    return storage.getStore() ?? ROOT_CONTEXT;
  }
  with(active, run, self, ...args) {
    return storage.run(active, () => run.apply(self, args));
  }
  attach(active) {
    return storage.withScope(active);
  }
}

// Await `provider.shutdown()` before the process ends, so that the last spans are sent.
export const provider = new TracerProvider({
  resource: detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] }),
  spanProcessors: [
    new BatchSpanProcessor({
      exporter: new OTLPTraceExporter(),
      scheduledDelayMillis: Number(process.env.OTEL_BSP_SCHEDULE_DELAY || 5000),
    }),
  ],
});
const propagators = [new W3CTraceContextPropagator(), new W3CBaggagePropagator()];
trace.setGlobalTracerProvider(provider);
context.setGlobalContextManager(new ContextManager());
propagation.setGlobalPropagator(new CompositePropagator({ propagators }));
const tracer = trace.getTracer('hearsay');

const { CLIENT, SERVER, PRODUCER, INTERNAL } = SpanKind;
const KINDS = {
  send: CLIENT,
  receive: SERVER,
  publish: PRODUCER,
  lock: INTERNAL,
  runOnce: INTERNAL,
  load: INTERNAL,
};

for (const [operation, kind] of Object.entries(KINDS)) {
  const channel = tracingChannel(`hearsay:${operation}`);
  channel.start.bindStore(storage, (call) => {
    const parent = operation === 'receive' ? takeParent(call) : context.active();
    const title = `${operation} ${call.name ?? call.topic ?? call.cache ?? ''}`.trim();
    call.span = tracer.startSpan(title, { kind }, parent);
    for (const field of ['node', 'to', 'from', 'names', 'key'])
      call.span.setAttribute(`hearsay.${field}`, call[field]);
    const active = trace.setSpan(parent, call.span);
    if (operation === 'send') addParent(call, active);
    return active;
  });
  channel.subscribe({
    error({ span, error }) {
      span?.setStatus({ code: SpanStatusCode.ERROR }).recordException(error ?? 'failed');
    },
    asyncEnd: ({ span }) => span?.end(),
  });
}

// Messages have no headers, so the trace travels in a field of a payload that is a plain object.
function addParent(call, active) {
  if (call.payload?.constructor !== Object) return;
  call.payload = { ...call.payload, $trace: {} };
  propagation.inject(active, call.payload.$trace);
}

function takeParent(call) {
  if (call.payload?.$trace === undefined) return ROOT_CONTEXT;
  const { $trace, ...payload } = call.payload;
  call.payload = payload;
  return propagation.extract(ROOT_CONTEXT, $trace);
}
