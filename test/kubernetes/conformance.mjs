// Runs the conformance tests in a pod, and prints one line for each.
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { kubernetesReferee } from 'hearsay/kubernetes';
import { refereeTests } from 'hearsay/testing';

// A Lease serves one cluster, so each cluster of the tests gets its own.
const leaseOf = (cluster) => createHash('sha1').update(cluster).digest('hex');

function connect() {
  const referees = new Map();
  const call = (method) => (question) => {
    const lease = leaseOf(question.cluster);
    if (!referees.has(lease)) referees.set(lease, kubernetesReferee({ lease }));
    return referees.get(lease)[method](question);
  };
  return { read: call('read'), replace: call('replace') };
}

function remove(cluster) {
  const read = (file) =>
    readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, 'utf8');
  const leases = `/apis/coordination.k8s.io/v1/namespaces/${read('namespace')}/leases`;
  const options = {
    host: process.env.KUBERNETES_SERVICE_HOST,
    method: 'DELETE',
    path: `${leases}/${leaseOf(cluster)}-locks`,
    ca: read('ca.crt'),
    headers: { authorization: `Bearer ${read('token')}` },
  };
  return new Promise((resolve) => request(options, (answer) => resolve(answer.resume())).end());
}

for (const { name, run } of refereeTests({ connect, now: Date.now, remove })) {
  await run().then(
    () => console.log('passes', name),
    (error) => console.log('fails', name, error.message),
  );
}
