// The Grafana dashboard in examples/monitoring.

const DATASOURCE = { type: 'prometheus', uid: '${datasource}' };
const COLUMNS = 24;
/** Only processes that share an address have the label `member`. */
const NODE = '{{instance}} {{member}}';

/** Selects the nodes that are chosen at the top of the dashboard. */
const of = (metric, labels = '') => `${metric}{job="$job",instance=~"$instance"${labels}}`;
const rate = (metric, labels) => `rate(${of(metric, labels)}[$__rate_interval])`;
const increase = (metric, labels) => `increase(${of(metric, labels)}[$__rate_interval])`;
const sum = (query, by) => (by === undefined ? `sum(${query})` : `sum by (${by}) (${query})`);
const byCache = (counter) => sum(rate(`hearsay_cache_${counter}_total`), 'cache');
const mean = (histogram) => `${sum(rate(`${histogram}_sum`))} / ${sum(rate(`${histogram}_count`))}`;
const fullest = (used, limit, by) => `max by (${by}) (${of(used)} / ${of(limit)})`;
const largest = (query) => `topk(8, ${query})`;
const quantile = (share, histogram, by) =>
  `histogram_quantile(${share}, ${sum(rate(`${histogram}_bucket`), by)})`;

/** Panels by row. Graphs have queries by their legend. */
const ROWS = {
  Cluster: [
    number(
      'Live members',
      `max(${sum(of('hearsay_members', ',status=~"alive|suspect"'), 'instance, member')})`,
    ),
    number('Suspected members', `max(${of('hearsay_members', ',status="suspect"')})`, 1),
    number(
      'Different member lists',
      `count(count_values("checksum", ${of('hearsay_members_checksum')}))`,
      2,
    ),
    number('Slow or cut off nodes', sum(`${of('hearsay_health_score')} > bool 2`), 1),
    graph('Members by status', 'short', {
      '{{status}}': `max by (status) (${of('hearsay_members')})`,
    }),
    graph('Suspicions and deaths', 'short', {
      suspected: sum(increase('hearsay_suspicions_total', ',by="this-node"')),
      refuted: `max(${increase('hearsay_suspicions_refuted_total')})`,
      'declared dead': sum(increase('hearsay_deaths_total', ',by="this-node"')),
      'declared dead, but alive': `max(${increase('hearsay_deaths_wrong_total')})`,
    }),
    graph('Unsound members and missing processes', 'short', {
      unsound: `max(${of('hearsay_members_unsound')})`,
      missing: `max(${of('hearsay_processes_missing')})`,
    }),
    graph('Live members by zone', 'short', {
      '{{zone}}': `max by (zone) (${of('hearsay_zone_members')})`,
    }),
  ],
  'Locks and jobs': [
    number('Nodes without locks', sum(of('hearsay_locks_state', ',state="blocked"')), 1),
    number('Held locks', sum(of('hearsay_locks_held'))),
    number('Running singletons', sum(of('hearsay_singletons_running'))),
    number('Running jobs', sum(of('hearsay_jobs_running'))),
    graph('Calls of lock', 'ops', {
      '{{result}}': sum(rate('hearsay_lock_calls_total'), 'result'),
    }),
    graph('Wait for a lock', 's', {
      mean: mean('hearsay_lock_wait_seconds'),
      '99 %, up to 5 s': quantile(0.99, 'hearsay_lock_wait_seconds', 'le'),
    }),
    graph('Jobs', 'short', {
      '{{result}}': sum(increase('hearsay_jobs_total', ',result!="elsewhere"'), 'result'),
    }),
    graph('Failures of holders', 'short', {
      'lease lost': sum(increase('hearsay_lock_losses_total')),
      'ran past its lease': sum(increase('hearsay_lock_overruns_total')),
      'singleton threw': sum(increase('hearsay_singleton_failures_total')),
    }),
  ],
  Caches: [
    graph('Share of local hits', 'percentunit', {
      '{{cache}}': `${byCache('hits')} / (${byCache('hits')} + ${byCache('misses')})`,
    }),
    graph('Loads', 'ops', {
      '{{cache}}': byCache('loads'),
      '{{cache}}: failed': byCache('load_failures'),
      '{{cache}}: expired value used': byCache('stale_reads'),
    }),
    graph('Invalidations', 'ops', {
      '{{cache}}': byCache('invalidations'),
      '{{cache}}: not confirmed': byCache('unconfirmed'),
      '{{cache}}: all entries dropped': byCache('resets'),
    }),
    graph('Memory of caches: share of the limit', 'percentunit', {
      '{{cache}}': fullest('hearsay_cache_bytes', 'hearsay_cache_max_bytes', 'cache'),
    }),
  ],
  Services: [
    graph('Healthy instances', 'short', {
      '{{service}}': `max by (service) (${of('hearsay_service_instances', ',health="healthy"')})`,
    }),
    graph('Failing instances', 'short', {
      '{{service}}': `max by (service) (${of('hearsay_service_instances', ',health="failing"')})`,
    }),
  ],
  Probes: [
    graph('Round trips', 's', {
      median: quantile(0.5, 'hearsay_probe_round_trip_seconds', 'le'),
      '99 %': quantile(0.99, 'hearsay_probe_round_trip_seconds', 'le'),
    }),
    graph('Failed probes', 'ops', {
      '{{reason}}': sum(rate('hearsay_probe_failures_total'), 'reason'),
    }),
    graph('Health score: 0 is healthy, 8 the worst', 'short', {
      [NODE]: of('hearsay_health_score'),
    }),
    graph('Event loop delay, 99 %', 's', {
      [NODE]: quantile(0.99, 'hearsay_event_loop_delay_seconds', 'le, instance, member'),
    }),
  ],
  Traffic: [
    graph('Network', 'Bps', {
      '{{direction}}, {{transport}}': sum(
        rate('hearsay_network_bytes_total'),
        'direction, transport',
      ),
    }),
    graph('Sent messages: largest types', 'Bps', {
      '{{type}}': largest(sum(rate('hearsay_message_bytes_total', ',direction="out"'), 'type')),
    }),
    graph('Broadcasts of member updates', 'ops', {
      sent: sum(rate('hearsay_broadcasts_sent_total')),
      received: sum(rate('hearsay_broadcasts_received_total')),
      'known already': sum(rate('hearsay_broadcasts_duplicate_total')),
    }),
    graph('Events', 'ops', {
      published: sum(rate('hearsay_events_published_total')),
      delivered: sum(rate('hearsay_events_delivered_total')),
      'received again': sum(rate('hearsay_events_duplicate_total')),
    }),
    graph('Syncs: comparing and repairing data', 'Bps', {
      '{{of}}': sum(rate('hearsay_sync_bytes_total', ',direction="out"'), 'of'),
    }),
    graph('Rejected input', 'ops', {
      '{{reason}}': sum(rate('hearsay_input_rejected_total'), 'reason'),
    }),
  ],
  Resources: [
    graph('CPU', 'percentunit', { [NODE]: rate('process_cpu_seconds_total') }),
    graph('Memory', 'bytes', { [NODE]: of('process_resident_memory_bytes') }),
    graph('Fullest queues: share of the limit', 'percentunit', {
      '{{queue}}': largest(
        `max by (queue) (${of('hearsay_queue_length')} / (${of('hearsay_queue_length_max')} > 0))`,
      ),
    }),
    graph('Ignored: over a limit, invalid or too late', 'ops', {
      '{{of}}': sum(rate('hearsay_ignored_total'), 'of'),
    }),
  ],
};

export function grafanaDashboard() {
  const dashboard = {
    uid: 'hearsay',
    title: 'hearsay',
    tags: ['hearsay'],
    schemaVersion: 39,
    editable: true,
    refresh: '30s',
    time: { from: 'now-1h', to: 'now' },
    templating: {
      list: [
        { name: 'datasource', type: 'datasource', label: 'Data source', query: 'prometheus' },
        variable('job', 'Cluster', 'label_values(hearsay_node_info, job)'),
        {
          ...variable('instance', 'Node', 'label_values(hearsay_node_info{job="$job"}, instance)'),
          multi: true,
          includeAll: true,
          allValue: '.*',
          current: { text: 'All', value: '$__all' },
        },
      ],
    },
    panels: placed(ROWS),
  };
  return `${JSON.stringify(dashboard, undefined, 1)}\n`;
}

/** Places the panels from left to right, and each row below the previous one. */
function placed(rows) {
  const panels = [];
  let y = 0;
  for (const [title, row] of Object.entries(rows)) {
    panels.push({ type: 'row', title, collapsed: false, gridPos: { x: 0, y, w: COLUMNS, h: 1 } });
    y++;
    let x = 0;
    for (const { gridPos, ...panel } of row) {
      panels.push({ ...panel, gridPos: { x, y, ...gridPos } });
      x = (x + gridPos.w) % COLUMNS;
      if (x === 0) y += gridPos.h;
    }
  }
  return panels.map((panel, i) => ({ id: i + 1, ...panel }));
}

/** One number. It is red from `bad` on. */
function number(title, query, bad) {
  const steps = [{ color: 'green', value: null }, ...(bad ? [{ color: 'red', value: bad }] : [])];
  return {
    type: 'stat',
    title,
    datasource: DATASOURCE,
    gridPos: { w: COLUMNS / 4, h: 4 },
    fieldConfig: {
      defaults: { unit: 'none', thresholds: { mode: 'absolute', steps } },
      overrides: [],
    },
    options: { reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false } },
    targets: [target(query, '', 0)],
  };
}

function graph(title, unit, queries) {
  return {
    type: 'timeseries',
    title,
    datasource: DATASOURCE,
    gridPos: { w: COLUMNS / 2, h: 8 },
    fieldConfig: { defaults: { unit, min: 0 }, overrides: [] },
    options: { legend: { displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi' } },
    targets: Object.entries(queries).map(([legend, query], i) => target(query, legend, i)),
  };
}

function target(expr, legendFormat, index) {
  const refId = String.fromCodePoint('A'.codePointAt(0) + index);
  return { refId, datasource: DATASOURCE, expr, legendFormat };
}

function variable(name, label, query) {
  return {
    name,
    label,
    type: 'query',
    datasource: DATASOURCE,
    query: { query, refId: name },
    refresh: 2, // When the time range changes.
    sort: 1,
  };
}
