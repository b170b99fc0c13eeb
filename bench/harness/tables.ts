/** The tables of the READMEs and the manual. `{ROW.COLUMN}` is a figure of the result file. */
export const TABLES: Readonly<Record<string, string>> = {
  origin: `
All figures come from one run of \`npm run bench:all\` with kts {version}, on a virtual machine with Linux: {machine}.
`,
  headline: `
| | kts {version} | Apache Kafka 4.4 |
| Start to first response | {start.kts} ms | {start.rival} ms |
| Memory after start | {memory-fresh.kts} MB | {memory-fresh.rival} MB |
| Peak memory under a heavy mixed load | {memory-peak.kts} MB | {memory-peak.rival} MB |
| Broker CPU time for the same load from Java's producer | {perf-1k-cpu.kts} s | {perf-1k-cpu.rival} s |
| Worst p99 latency of three nodes at 20 MB/s | {cluster-sustained-worst-p99.kts} ms | {cluster-sustained-worst-p99.rival} ms |
`,
  'headline-chinese': `
| | kts {version} | Apache Kafka 4.4 |
| 从启动到首次响应 | {start.kts} ms | {start.rival} ms |
| 启动后的内存 | {memory-fresh.kts} MB | {memory-fresh.rival} MB |
| 高强度混合负载下的内存峰值 | {memory-peak.kts} MB | {memory-peak.rival} MB |
| 同一 Java 生产者负载下 broker 的 CPU 时间 | {perf-1k-cpu.kts} s | {perf-1k-cpu.rival} s |
| 三个节点在 20 MB/s 下最差的 p99 延迟 | {cluster-sustained-worst-p99.kts} ms | {cluster-sustained-worst-p99.rival} ms |
`,
  'one-node': `
| Measurement | kts | Kafka |
| Process start to the first Metadata response | {start.kts} ms | {start.rival} ms |
| Resident memory after the start | {memory-fresh.kts} MB | {memory-fresh.rival} MB |
| Peak resident memory under the mixed load | {memory-peak.kts} MB | {memory-peak.rival} MB |
`,
  cpu: `
| Load | kts | Kafka | The event loop of kts | A bare server | MB/s, kts / Kafka |
| Produce, seconds per GB | {gb-produce-cpu.kts} | {gb-produce-cpu.rival} | {gb-produce-loop.kts} | {gb-produce-bare.kts} | {gb-produce-rate.kts} / {gb-produce-rate.rival} |
| Produce zstd batches of JSON | {gb-zstd-cpu.kts} | {gb-zstd-cpu.rival} | {gb-zstd-loop.kts} | | {gb-zstd-rate.kts} / {gb-zstd-rate.rival} |
| Produce lz4 batches of JSON | {gb-lz4-cpu.kts} | {gb-lz4-cpu.rival} | {gb-lz4-loop.kts} | | {gb-lz4-rate.kts} / {gb-lz4-rate.rival} |
| Fetch from the page cache, seconds per GB | {gb-fetch-cpu.kts} | {gb-fetch-cpu.rival} | {gb-fetch-loop.kts} | {sendfile-loop.kts} | {gb-fetch-rate.kts} / {gb-fetch-rate.rival} |
| Produce one record, µs per request | {request-produce-cpu.kts} | {request-produce-cpu.rival} | {request-produce-loop.kts} | {request-produce-bare.kts} | |
| Java's \`producer-perf-test\`, seconds for its load | {perf-1k-cpu.kts} | {perf-1k-cpu.rival} | | | {perf-1k.kts} / {perf-1k.rival} |
`,
  neighbours: `
| The neighbour | kts | Kafka |
| None | {beside-none-p99.kts} ms | {beside-none-p99.rival} ms |
| Writes to a partition whose disk takes 300 ms per write | {beside-slow-disk-p99.kts} ms | {beside-slow-disk-p99.rival} ms |
| Reads a 1.5 GB backlog that is not in the page cache, with kcat | {beside-backlog-p99.kts} ms | {beside-backlog-p99.rival} ms |
| The time of that read | {beside-backlog-time.kts} s | {beside-backlog-time.rival} s |
`,
  'three-nodes': `
| Measurement | kts | Kafka |
| Median latency | {cluster-sustained-p50.kts} ms | {cluster-sustained-p50.rival} ms |
| p99 of the median window | {cluster-sustained-p99.kts} ms | {cluster-sustained-p99.rival} ms |
| p99 of the worst window | {cluster-sustained-worst-p99.kts} ms | {cluster-sustained-worst-p99.rival} ms |
| Cores of the three nodes | {cluster-sustained-cpu.kts} | {cluster-sustained-cpu.rival} |
| Peak memory of the largest node | {cluster-sustained-memory.kts} MB | {cluster-sustained-memory.rival} MB |
`,
  client: `
| Load | kts \`sendAll\` or \`poll\` | kts \`send\` or \`for await\` | kafkajs | @platformatic/kafka | Confluent, promises | Confluent, callbacks |
| Produce 100 B | {client-produce-100.kts} | {client-produce-100.kts-one-by-one} | {client-produce-100.kafkajs} | {client-produce-100.platformatic} | {client-produce-100.confluent} | {client-produce-100.confluent-callbacks} |
| Consume 100 B | {client-consume-100.kts} | {client-consume-100.kts-one-by-one} | {client-consume-100.kafkajs} | {client-consume-100.platformatic} | {client-consume-100.confluent} | {client-consume-100.confluent-callbacks} |
`,
  commands: `
| Command | kts | Kafka's tool | kcat |
| \`console-producer\`, two million lines of 100 bytes from a file | {produce-file-java.kts} s | {produce-file-java.rival} s | {produce-file-kcat.rival} s |
| \`console-consumer\`, the same records to a pipe | {consume-pipe-java.kts} s | {consume-pipe-java.rival} s | {consume-pipe-kcat.rival} s |
| \`topics --list\` | {topics-list-java.kts} ms | {topics-list-java.rival} ms | |
| \`topics --describe\` | {topics-describe-java.kts} ms | {topics-describe-java.rival} ms | |
| \`consumer-groups --list\` | {consumer-groups-list-java.kts} ms | {consumer-groups-list-java.rival} ms | |
`,
  queries: `
| A million JSON records, kts / rival | Time | CPU time | Peak memory |
| \`grep --where\` | {query-grep.kts} / {query-grep.rival} s | {query-grep-cpu.kts} / {query-grep-cpu.rival} s | {query-grep-memory.kts} / {query-grep-memory.rival} MB |
| \`group by\`, 5 groups | {query-sql.kts} / {query-sql.rival} s | {query-sql-cpu.kts} / {query-sql-cpu.rival} s | {query-sql-memory.kts} / {query-sql-memory.rival} MB |
| \`group by\`, 100,000 groups | {query-groups.kts} / {query-groups.rival} s | {query-groups-cpu.kts} / {query-groups-cpu.rival} s | {query-groups-memory.kts} / {query-groups-memory.rival} MB |
| \`order by … limit 10\` | {query-top.kts} / {query-top.rival} s | {query-top-cpu.kts} / {query-top-cpu.rival} s | {query-top-memory.kts} / {query-top-memory.rival} MB |
| \`row_number()\` | {query-window.kts} / {query-window.rival} s | {query-window-cpu.kts} / {query-window-cpu.rival} s | {query-window-memory.kts} / {query-window-memory.rival} MB |
| A join | {query-join.kts} / {query-join.rival} s | {query-join-cpu.kts} / {query-join-cpu.rival} s | {query-join-memory.kts} / {query-join-memory.rival} MB |
| \`latest()\` | {query-latest.kts} / {query-latest.rival} s | {query-latest-cpu.kts} / {query-latest-cpu.rival} s | {query-latest-memory.kts} / {query-latest-memory.rival} MB |
| \`unnest\` | {query-unnest.kts} / {query-unnest.rival} s | {query-unnest-cpu.kts} / {query-unnest-cpu.rival} s | {query-unnest-memory.kts} / {query-unnest-memory.rival} MB |
| Export to CSV | {query-csv.kts} / {query-csv.rival} s | {query-csv-cpu.kts} / {query-csv-cpu.rival} s | {query-csv-memory.kts} / {query-csv-memory.rival} MB |
| Export to Parquet | {query-parquet.kts} / {query-parquet.rival} s | {query-parquet-cpu.kts} / {query-parquet-cpu.rival} s | {query-parquet-memory.kts} / {query-parquet-memory.rival} MB |
| Export to JSON lines, beside kcat | {query-export.kts} / {query-export.rival} s | {query-export-cpu.kts} / {query-export-cpu.rival} s | {query-export-memory.kts} / {query-export-memory.rival} MB |
`,
  'round-trips': `
| Sequential round trips | kts | kcat |
| Print the last ten records, with TLS and SCRAM | {trips-kts-tail.kts} | {trips-kts-tail.kcat} |
| Consume one record in a group, with TLS and SCRAM | {trips-kts-member.kts} | {trips-kts-member.kcat} |
| Read 58 MB of one partition | {trips-kts-consume.kts} | {trips-kts-consume.kcat} |
| Write 58 MB to one partition | {trips-kts-produce.kts} | {trips-kts-produce.kcat} |
`,
};
