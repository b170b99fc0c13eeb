/**
 * Installs the Helm chart into a real API server that enforces the restricted security profile. No kubelet is needed:
 * the pods that the server accepts are run by pod.ts, with their commands, variables, volumes and startup probe.
 */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import fs from 'node:fs';
import process from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { principalRules } from '../../../src/security/kerberos/principal-rules.ts';
import { Pod, volume, WORK } from './pod.ts';
import { output, works } from './programs.ts';

interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: { fieldRef?: { fieldPath: string }; secretKeyRef?: { name: string; key: string } };
}

interface Volume {
  readonly name: string;
  readonly configMap?: { readonly name: string };
  readonly secret?: { readonly secretName: string; readonly items?: readonly { readonly key: string }[] };
}

const CHART = `${process.cwd()}/deploy/helm/kts`;
const DOMAIN = 'default.svc.cluster.local';
const CLIENT = ['--bootstrap-server', `kts.${DOMAIN}:9092`, '--command-config', '/mnt/shared/config/client.properties'];
const SECURED = [
  'tls.secretName=tls,tls.clientAuth=required,sasl.secretName=sasl,sasl.users={app}',
  'dashboard.enabled=true,dashboard.secretName=ui,dashboard.tlsSecretName=ui-tls',
].join(',');

const kubectl = (line: string, input = '') => output('kubectl', line.split(' '), { input });
const helm = (line: string) => output('helm', [...line.split(' '), CHART, '--set=image.repository=kts']);
const resources = new Map<string, ReturnType<typeof JSON.parse>>();
const resource = (name: string) => resources.get(name);

async function until(what: string, condition: () => boolean): Promise<void> {
  const deadline = Date.now() + 600_000;
  while (!condition()) {
    assert.ok(Date.now() < deadline, `timed out waiting for ${what}`);
    await sleep(1000);
  }
}

async function startApiServer(): Promise<() => void> {
  const start = (program: string, line: string) => spawn(program, line.split(/\s+/), { stdio: 'ignore' });
  output('openssl', ['genrsa', '-out', 'accounts.key', '2048']);
  fs.writeFileSync('tokens.csv', 'token,admin,1,system:masters\n');
  const servers = [
    start('etcd', '--data-dir etcd'),
    start(
      'kube-apiserver',
      `--etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --cert-dir certs
       --endpoint-reconciler-type none --token-auth-file tokens.csv --service-account-key-file accounts.key
       --service-account-signing-key-file accounts.key --service-account-issuer local
       --service-cluster-ip-range 127.1.0.0/24`,
    ),
  ];
  const cluster = { server: 'https://127.0.0.1:6443', 'certificate-authority': `${WORK}/certs/apiserver.crt` };
  const config = {
    'current-context': 'local',
    clusters: [{ name: 'local', cluster }],
    users: [{ name: 'admin', user: { token: 'token' } }],
    contexts: [{ name: 'local', context: { cluster: 'local', user: 'admin' } }],
  };
  fs.writeFileSync('kubeconfig', JSON.stringify(config), { mode: 0o600 });
  Object.assign(process.env, { KUBECONFIG: `${WORK}/kubeconfig`, HOME: WORK, XDG_CACHE_HOME: `${WORK}/cache` });
  await until('the API server', () => works('kubectl', 'create', 'serviceaccount', 'default'));
  kubectl('label namespace default pod-security.kubernetes.io/enforce=restricted');
  return () => {
    for (const server of servers) server.kill('SIGKILL');
  };
}

function createSecrets(): void {
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes';
  const names = `-addext subjectAltName=DNS:kts.${DOMAIN},DNS:*.kts-nodes.${DOMAIN} -addext basicConstraints=CA:FALSE`;
  output('openssl', `${request} -subj /CN=ca -keyout ca.key -out ca.crt`.split(' '));
  for (const name of ['tls', 'ui-tls']) {
    const files = '-keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key';
    output('openssl', `${request} -subj /CN=${name} ${files} ${names}`.split(' '));
    kubectl(`create secret generic ${name} --from-file=tls.crt --from-file=tls.key --from-file=ca.crt`);
  }
  kubectl('create secret generic sasl --from-literal=node=n0de --from-literal=admin=adm1n --from-literal=app=4pp');
  kubectl('create secret generic ui --from-literal=admin-password=first-password');
}

/** Checks the values of tiered storage, and installs a release with them. Its pod is validated, but not run. */
function installTiered(): void {
  const tiered = (values: string) => `tiered --set=replicas=1,controllers=1,${values}`;
  const url = 'tieredStorage.url=s3://logs/prod';
  for (const values of ['tieredStorage.url=', 'tieredStorage=null,serviceAccount=null']) {
    assert.doesNotMatch(helm(`template ${tiered(values)}`), /remote|AWS_|kind: ServiceAccount|serviceAccountName/);
  }
  assert.throws(() => helm(`template ${tiered('tieredStorage.secretName=s3')}`), /need tieredStorage.url/);
  assert.throws(() => helm(`template ${tiered('tieredStorage.url=/mnt/remote')}`), /must start with s3:/);
  assert.throws(() => helm(`template ${tiered('tieredStorage.url=s3://a:b@logs')}`), /must not contain credentials/);
  const store = 'tieredStorage.endpoint=http://s3:8333,tieredStorage.region=eu-west-1,tieredStorage.secretName=s3';
  const rendered = helm(`template ${tiered(`${url},${store}`)}`);
  assert.ok(rendered.includes('kts.remote.storage.url=s3://logs/prod?endpoint=http://s3:8333&region=eu-west-1\n'));
  assert.match(rendered, /secretKeyRef: \{ name: "s3", key: AWS_SECRET_ACCESS_KEY \}/);
  helm(`install ${tiered(`${url},${store},serviceAccount.annotations.eks\\.amazonaws\\.com/role-arn=role`)}`);
  const account = kubectl('get statefulset tiered-kts -o jsonpath={.spec.template.spec.serviceAccountName}');
  const { metadata } = JSON.parse(kubectl(`get serviceaccount ${account} -o json`));
  assert.equal(metadata.annotations['eks.amazonaws.com/role-arn'], 'role');
}

/** Checks the rendered Kerberos settings. No principal may map to one of the chart's super users. */
function checkKerberos(): void {
  assert.doesNotMatch(helm('template kts --set=sasl.secretName=sasl,kerberos=null'), /kerberos|GSSAPI/);
  assert.throws(() => helm('template kts --set=kerberos.secretName=krb'), /needs sasl.secretName/);
  const rendered = helm('template kts --set=sasl.secretName=sasl,kerberos.secretName=krb');
  assert.match(rendered, /client.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-512,GSSAPI\n/);
  const map = principalRules(/to\.local\.rules=(.*)/.exec(rendered)?.[1]?.split(',') ?? []);
  const names = ['admin@R', 'node/host@R', 'alice@R'].map((principal) => map(principal, 'R'));
  assert.deepEqual(names, [null, null, 'alice']);
}

/** Installs the chart, and keeps the resources as the server stores them. */
function install(): void {
  createSecrets();
  for (const name of ['tls', 'sasl']) {
    assert.match(helm(`template kts --set=${name}.secretName=${name}`), new RegExp(`allowed.paths=/mnt/${name}\n`));
  }
  assert.throws(() => helm('template kts --set=config.ssl\\.client\\.auth=required'), /set tls.clientAuth/);
  for (const values of ['config.kts\\.brokers=2', 'env[0].name=KAFKA_KTS_BROKERS,env[0].value=2'])
    assert.throws(() => helm(`template kts --set=${values}`), /kts.brokers must be 1/);
  for (const secret of ['', 'tls']) {
    assert.throws(
      () => helm(`template kts --set=${SECURED},dashboard.tlsSecretName=${secret}`),
      /own client certificate/,
    );
  }
  const withoutClientAuth = helm(`template kts --set=${SECURED},tls.clientAuth=none,dashboard.tlsSecretName=`);
  assert.match(withoutClientAuth, /secretName: "tls"\s+items: \[\{ key: ca.crt, path: ca.crt \}\]/);
  const withNumber = (text: string) => {
    fs.writeFileSync('numbers.yaml', `config: { log.roll.ms: ${text} }`);
    return /log.roll.ms=(.*)/.exec(helm('template kts --values=numbers.yaml'))?.[1];
  };
  for (const text of ['9223372036854775807', '9007199254740991', '-1', '0.5']) assert.equal(withNumber(text), text);
  assert.throws(() => withNumber('9007199254740993'), /log.roll.ms in config exactly/);
  // Autoscalers allow a pod ten minutes.
  for (const values of ['replicas=3', 'safeStopTimeoutSeconds=null'])
    assert.match(helm(`template kts --set=${values}`), /terminationGracePeriodSeconds: 600\n/);
  installTiered();
  checkKerberos();
  helm('install plain --set=replicas=1,controllers=1,metrics.enabled=false');
  helm(`install kts --set=${SECURED},replicas=4,config.log\\.retention\\.ms=604800000`);
  assert.throws(() => helm(`upgrade kts --set=${SECURED},replicas=5,controllers=5`), /cannot be changed/);
  for (const item of JSON.parse(kubectl('get statefulsets,configmaps,secrets -o json')).items) {
    resources.set(`${item.kind}/${item.metadata.name}`, item);
    if (item.kind !== 'StatefulSet') continue;
    // The security profile is enforced on pods, which only a controller manager would create.
    const { spec } = item.spec.template;
    const volumes = [...spec.volumes, { name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: item.metadata.name }, spec: { ...spec, volumes } };
    kubectl('create -f -', JSON.stringify(pod));
  }
}

/** Tries upgrades while some of the four pods are not ready. */
function checkUpgrades(): void {
  const { spec } = JSON.parse(kubectl('get pod kts -o json'));
  const upgrade = (notReady: readonly number[], more = '') => {
    for (const ordinal of [0, 1, 2, 3]) {
      const name = `kts-${ordinal}`;
      const status = { conditions: [{ type: 'Ready', status: notReady.includes(ordinal) ? 'False' : 'True' }] };
      kubectl('apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
      kubectl(`patch pod ${name} --subresource=status --type=merge --patch=${JSON.stringify({ status })}`);
    }
    helm(`upgrade kts --reuse-values --dry-run=server${more}`);
  };
  assert.throws(() => upgrade([0]), /kts-0 is not ready/);
  upgrade([0], ' --set=upgradeWhileNodesAreDown=true');
  for (const notReady of [[], [3], [0, 1]]) upgrade(notReady);
}

function filesOf({ configMap, secret }: Partial<Volume> = {}): Record<string, string> {
  if (configMap !== undefined) return resource(`ConfigMap/${configMap.name}`).data;
  if (secret === undefined) return {};
  const all = Object.entries<string>(resource(`Secret/${secret.secretName}`).data);
  const chosen = all.filter(([name]) => secret.items?.some(({ key }) => key === name) ?? true);
  return Object.fromEntries(chosen.map(([name, value]) => [name, Buffer.from(value, 'base64').toString()]));
}

/** Starts a pod of a StatefulSet as the kubelet would. */
function startPod(set: string, ordinal: number): Pod {
  const { containers, volumes } = resource(`StatefulSet/${set}`).spec.template.spec;
  const [{ command, args = [], env: variables, volumeMounts }] = containers;
  const fields: Record<string, string> = {
    'metadata.name': `${set}-${ordinal}`,
    "metadata.labels['apps.kubernetes.io/pod-index']": String(ordinal),
  };
  const env: Record<string, string> = {};
  for (const { name, value, valueFrom: { fieldRef, secretKeyRef: key } = {} } of variables as Variable[]) {
    const secret = key && filesOf({ secret: { secretName: key.name } })[key.key];
    const expanded = value?.replace(/\$\((\w+)\)/g, (whole, other) => env[other] ?? whole);
    env[name] = expanded ?? secret ?? fields[fieldRef?.fieldPath ?? ''] ?? assert.fail(`${name} has no value`);
  }
  const mounts: Record<string, string> = {};
  for (const { name, mountPath } of volumeMounts) {
    const files = filesOf(volumes.find((one: Volume) => one.name === name));
    mounts[mountPath] = volume(`${set}-${ordinal}-${name}`, files);
  }
  const nodeNames = [`kts-${ordinal}.kts-nodes.${DOMAIN}`, `kts-nodes.${DOMAIN}`];
  // The clients' service has one address.
  if (ordinal === 0) nodeNames.push(`kts.${DOMAIN}`);
  return new Pod({ command: command.concat(args), env, mounts, hostNames: set === 'kts' ? nodeNames : [set] });
}

function untilStarted(pod: Pod): Promise<void> {
  const { command } = resource('StatefulSet/kts').spec.template.spec.containers[0].startupProbe.exec;
  return until('the startup probe', () => pod.exec(command).status === 0);
}

/** Starts the preStop hook, and returns a function that reports whether it has ended. */
function startPreStop(pod: Pod): () => boolean {
  const { command } = resource('StatefulSet/kts').spec.template.spec.containers[0].lifecycle.preStop.exec;
  const detached = 'rm -f /tmp/hook-ended; ("$@"; touch /tmp/hook-ended) >/dev/null 2>&1 &';
  pod.exec(['sh', '-c', detached, 'sh', ...command]);
  return () => pod.exec(['test', '-e', '/tmp/hook-ended']).status === 0;
}

output('ip', ['link', 'set', 'lo', 'up']);
process.chdir(WORK);
const stopApiServer = await startApiServer();
install();
checkUpgrades();
stopApiServer();
console.log('passed: helm install, with the restricted security profile');

const pods = [0, 1, 2].map((ordinal) => startPod('kts', ordinal));
const kts = (args: string[], input = '') => (pods[0] as Pod).kts([...args, ...CLIENT], input);
for (const pod of pods) await untilStarted(pod);
kts(['console-producer', '--topic', 'orders'], 'before\n');
assert.match(pods[0]?.get(`http://kts-1.kts-nodes.${DOMAIN}:9308/metrics`).body ?? '', /^kafka_/m);
const admin = fs.readFileSync('kts-0-config/client.properties', 'utf8');
fs.writeFileSync('kts-0-tmp/app.properties', admin.replaceAll('admin', 'app'));
const denied = pods[0]?.exec(['kts', 'topics', '--create', 'other', ...CLIENT.with(-1, '/tmp/app.properties')]);
assert.match(denied?.stderr ?? '', /authoriz|permission|denied/i);
console.log('passed: three nodes with TLS, SASL, ACLs and metrics');

for (const ordinal of [2, 1, 0]) {
  await until('the preStop hook', startPreStop(pods[ordinal] as Pod));
  pods[ordinal]?.stop();
  if (ordinal === 2) {
    kts(['console-producer', '--topic', 'orders'], 'meanwhile\n');
    assert.throws(() => kts(['ready', '--in-sync', '2', '--timeout', '8s']), /broker 2 was not ready/);
  }
  const pod = startPod('kts', ordinal);
  pods[ordinal] = pod;
  await untilStarted(pod);
  assert.match(kts(['topics', '--describe', '--topic', 'orders']), /Isr: \d,\d,\d/);
}
assert.match(kts(['tail', 'orders']), /before\n.*meanwhile\n$/);
console.log('passed: a rolling update');

pods[0]?.stop();
const last = pods[2] as Pod;
const hasHookEnded = startPreStop(last);
await until('the reason to wait', () => /node 2 cannot stop now: the quorum would lose/.test(last.log));
assert.equal(hasHookEnded(), false);
pods[0] = startPod('kts', 0);
await until('the preStop hook', hasHookEnded);
assert.match(kts(['topics', '--describe', '--topic', 'orders']), /Isr: \d,\d,\d/);
console.log('passed: a deleted pod keeps running while another is down');

await untilStarted(startPod('kts', 3));
console.log('passed: a fourth node, which is only a broker');

const dashboard = startPod('kts-dashboard', 0);
assert.notDeepEqual(fs.readFileSync('kts-dashboard-0-tls/tls.key'), fs.readFileSync('kts-0-tls/tls.key'));
const token = () =>
  dashboard.exec('kts ui-access add-token check --role viewer --data-file /var/lib/kts/dashboard.db'.split(' '));
await until('the dashboard', () => dashboard.exec(['true']).status === 0 && dashboard.log.includes(':8048'));
const api = 'http://kts-dashboard:8048/api';
assert.equal(last.get(`${api}/session`).status, 401);
const headers = { authorization: `Bearer ${token().stdout.trim()}` };
const get = (path: string) => last.get(`${api}/${path}`, headers).body;
const [cluster] = JSON.parse(get('session')).clusters;
assert.match(get(`clusters/${encodeURIComponent(cluster.name)}/topics`), /orders/);
console.log('passed: the dashboard');
process.exit(0);
