/** Prints the APIs that the nodes of a cluster support, as Kafka's tools do and as tables. */
import type { BrokerApi, BrokerApis } from '../../admin/cluster/broker-apis.ts';
import { addressText } from '../../network/address.ts';
import { javaText } from '../errors/java-exceptions.ts';
import type { Shown } from '../show/shown.ts';

function rangeText({ range }: BrokerApi): string {
  if (range === undefined) return 'UNSUPPORTED';
  return range.min === range.max ? String(range.min) : `${range.min} to ${range.max}`;
}

function apiText(api: BrokerApi): string {
  const { key, name, usable } = api;
  const note =
    usable === undefined ? '' : typeof usable === 'number' ? `usable: ${usable}` : `unusable: node ${usable}`;
  return `${name ?? 'UNKNOWN'}(${key}): ${rangeText(api)}${note === '' ? '' : ` [${note}]`}`;
}

export function apiLines(nodes: readonly BrokerApis[]): string[] {
  return nodes.map(({ broker, apis }) => {
    const head = `${addressText(broker)} (id: ${broker.id} rack: ${broker.rack} isFenced: false) -> `;
    if (apis instanceof Error) return `${head}ERROR: ${javaText(apis)}`;
    // The text is compared with that of Kafka's tool, so it omits the API that every kts broker adds.
    const listed = apis.filter(({ name }) => name !== 'DeleteIdleState');
    return `${head}(\n${listed.map((api) => `\t${apiText(api)}`).join(',\n')}\n)`;
  });
}

export function shownApis(nodes: readonly BrokerApis[], kind: 'broker' | 'controller'): Shown {
  const columns = [
    { head: 'API', key: 'api' },
    { head: 'KEY', key: 'key', right: true },
    { head: 'VERSIONS', key: 'versions' },
    { head: 'USABLE', key: 'usable' },
  ];
  const data = nodes.map(({ broker: { id, ...broker }, apis }) => ({
    nodeId: id,
    ...broker,
    ...(apis instanceof Error ? { error: apis.message } : { apis }),
  }));
  const rowsOf = ({ apis }: BrokerApis) =>
    apis instanceof Error ? [] : apis.map((api) => [api.name ?? null, api.key, rangeText(api), api.usable ?? null]);
  const sheets = nodes.map((node) => ({
    title: `${kind} ${node.broker.id} at ${addressText(node.broker)}`,
    columns,
    rows: rowsOf(node),
    ...(node.apis instanceof Error ? { note: node.apis.message } : {}),
  }));
  const csv = {
    columns: [...columns, { head: kind.toUpperCase(), key: kind }],
    rows: nodes.flatMap((node) => rowsOf(node).map((cells) => [...cells, node.broker.id])),
  };
  return { data, sheets, csv };
}
