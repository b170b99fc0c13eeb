/**
 * One sentence for each key of brokers, topics, groups and client metrics subscriptions, which DescribeConfigs returns
 * as documentation. Names contain the units; defaults and bounds are reported separately.
 */
import { GROUP_SYNONYMS } from './group-keys.ts';

const SENTENCES: Readonly<Record<string, string>> = {
  // The node and its place in the cluster
  'process.roles': 'What this node is: broker, controller, or both.',
  'node.id': 'The number of this node, which no other node of the cluster has.',
  'broker.id': 'The former name of node.id; where both are given they must agree.',
  'broker.rack': 'Where this broker stands; replicas of a partition are spread over racks.',
  'controller.quorum.voters': 'The controllers of a static quorum, as id@host:port; empty where the quorum is dynamic.',
  'controller.quorum.bootstrap.servers': 'Controllers, as host:port, that are asked first who leads the quorum.',
  'controller.quorum.election.timeout.ms': 'How long a voter waits for the votes of an election before it tries again.',
  'controller.quorum.fetch.timeout.ms':
    'How long a voter goes without an answer of the leader before it asks for an election.',
  'controller.quorum.election.backoff.max.ms': 'The longest pause between two elections that had no result.',
  'controller.quorum.append.linger.ms': 'How long the leader collects metadata records before it writes them.',
  'controller.quorum.request.timeout.ms': 'How long an answer of another member of the quorum may take.',
  'controller.quorum.retry.backoff.ms': 'The pause before a request that failed is sent to the quorum again.',
  'controller.quorum.auto.join.enable': 'Whether a controller that is no voter of a dynamic quorum makes itself one.',
  'controller.quorum.fetch.snapshot.max.bytes': 'The most that one answer brings of a snapshot of the metadata.',
  'controller.quorum.fetch.max.bytes': 'The most that one answer brings of the metadata log.',
  'controller.listener.names':
    'The listeners over which controllers are reached; a controller opens them, a broker connects to the first.',
  'controller.socket.timeout.ms': 'How long the controller may take to answer one request of a broker.',
  'initial.broker.registration.timeout.ms': 'How long a starting broker tries to register before it gives up.',
  'broker.heartbeat.interval.ms': 'How often a broker tells the controller that it lives.',
  'broker.session.timeout.ms':
    'After so long without a heartbeat the controller fences a broker and moves its leaders.',
  'controlled.shutdown.enable': 'Whether a broker that stops hands its leaders over first.',

  // The metadata log
  'metadata.log.dir': 'The directory of the metadata log; without it the first of log.dirs.',
  'metadata.log.segment.bytes': 'The size at which the metadata log begins a new file.',
  'metadata.log.segment.ms': 'The age at which the metadata log begins a new file.',
  'metadata.log.max.record.bytes.between.snapshots':
    'A snapshot of the metadata is written after so many bytes of records.',
  'metadata.log.max.snapshot.interval.ms':
    'A snapshot of the metadata is written after so long, if there is anything new; 0 for never.',
  'metadata.max.retention.bytes':
    'The size that the metadata log and its snapshots may have before old ones are deleted.',
  'metadata.max.retention.ms': 'The age at which parts of the metadata log and snapshots are deleted.',
  'metadata.max.idle.interval.ms':
    'How often an idle controller writes an empty record, so that brokers see it alive; 0 for never.',

  // Listeners and connections
  listeners: 'Where this node listens, as NAME://host:port; an empty host stands for every address of the machine.',
  'advertised.listeners':
    'The addresses that clients and other nodes are told to connect to; without it those of listeners.',
  'listener.security.protocol.map': 'The security protocol of each listener, as NAME:PROTOCOL.',
  'inter.broker.listener.name': 'The listener over which brokers talk to each other.',
  'security.inter.broker.protocol':
    'The protocol, and so the listener, between brokers; instead of inter.broker.listener.name.',
  'early.start.listeners': 'Listeners that answer before the authorizer is ready.',
  'socket.send.buffer.bytes': 'The send buffer of sockets; -1 leaves it to the system.',
  'socket.receive.buffer.bytes': 'The receive buffer of sockets; -1 leaves it to the system.',
  'socket.request.max.bytes': 'The largest request that is read; one that announces more ends its connection.',
  'socket.listen.backlog.size': 'How many connections may wait to be accepted, as far as the system allows.',
  'socket.connection.setup.timeout.ms': 'How long a connection to another node may take to be made.',
  'socket.connection.setup.timeout.max.ms': 'The longest such time after several attempts have failed.',
  'max.connections':
    'The most connections of this broker, or with a prefix of one listener; further clients wait, other brokers do not.',
  'max.connections.per.ip': 'The most connections from one address; further ones are closed.',
  'max.connections.per.ip.overrides': 'Other limits for single addresses or host names, as address:count.',
  'max.connection.creation.rate': 'The most new connections a second, of the broker or with a prefix of one listener.',
  'connections.max.idle.ms': 'A connection without a request for so long is closed.',
  'connection.failed.authentication.delay.ms': 'How long the answer to a failed authentication is held back.',
  'connections.max.reauth.ms':
    'How long a client that authenticated by SASL may go on before it has to do so again; 0 for ever.',
  'queued.max.requests': 'How many requests may wait for a thread before no more are read.',
  'queued.max.request.bytes':
    'How much memory requests that are not answered yet may take; 0 or less leaves it to the broker.',
  'request.timeout.ms': 'How long a request of this node to another one may take.',
  'max.request.partition.size.limit': 'The most partitions that one answer of DescribeTopicPartitions names.',

  // Threads
  'num.network.threads': 'The threads that read and write the sockets of each listener.',
  'num.io.threads': 'The threads that work on requests.',
  'background.threads': 'The threads for all kinds of tidying up.',
  'num.recovery.threads.per.data.dir': 'The threads that open and close the logs of each directory.',
  'num.replica.alter.log.dirs.threads': 'The threads that move replicas between the directories of this broker.',

  // Topics and their creation
  'auto.create.topics.enable': 'Whether a topic that a client asks for is made when it does not exist.',
  'num.partitions': 'The partitions of a new topic for which no number is given.',
  'default.replication.factor': 'The replicas of a new topic for which no number is given.',
  'delete.topic.enable': 'Whether topics can be deleted.',
  'create.topic.policy.class.name': 'A class of Java that is asked whether a topic may be made.',
  'alter.config.policy.class.name': 'A class of Java that is asked whether a config may be altered.',

  // Logs
  'log.dir': 'The directory of the logs where log.dirs is not given.',
  'log.dirs': 'The directories over which the logs are spread.',
  'cordoned.log.dirs': 'Directories that get no new replicas; * stands for all of them.',
  'log.dir.failure.timeout.ms':
    'How long a broker with a failed directory goes on when it cannot tell the controller so.',
  'log.segment.bytes': 'The size at which a log begins a new segment.',
  'log.roll.ms': 'The age at which a log begins a new segment; without it log.roll.hours.',
  'log.roll.hours': 'The age at which a log begins a new segment, unless log.roll.ms is given.',
  'log.roll.jitter.ms': 'How much a log may be early with that, by chance, so that not all roll at once.',
  'log.roll.jitter.hours': 'The same, unless log.roll.jitter.ms is given.',
  'log.retention.ms': 'How long records are kept, -1 for ever; without it log.retention.minutes.',
  'log.retention.minutes':
    'How long records are kept, unless log.retention.ms is given; without it log.retention.hours.',
  'log.retention.hours': 'How long records are kept, unless one of its finer siblings is given.',
  'log.retention.bytes':
    'The size beyond which a log loses its oldest segments; -1 for no limit. It counts for each partition.',
  'log.retention.check.interval.ms': 'How often it is looked for segments that have grown too old.',
  'log.segment.delete.delay.ms': 'How long the files of a deleted segment stay on the disk.',
  'log.cleanup.policy': 'What becomes of old segments: delete drops them, compact keeps the last record of each key.',
  'log.index.size.max.bytes': 'The largest size of an index; a log begins a new segment when one is full.',
  'log.index.interval.bytes': 'After so many bytes of records comes the next entry of the index.',
  'log.flush.interval.messages': 'After so many records a log is forced to the disk.',
  'log.flush.interval.ms':
    'The longest time that records wait to be forced to the disk; without it log.flush.scheduler.interval.ms.',
  'log.flush.scheduler.interval.ms': 'How often it is looked for logs that have to be forced to the disk.',
  'log.flush.offset.checkpoint.interval.ms': 'How often it is noted how far each log is safe on the disk.',
  'log.flush.start.offset.checkpoint.interval.ms': 'How often it is noted where each log begins.',
  'log.preallocate': 'Whether the file of a new segment gets its whole size at once.',
  'log.message.timestamp.type':
    'Which time records carry: CreateTime, that of the producer, or LogAppendTime, that of the broker.',
  'log.message.timestamp.before.max.ms': 'How far the time of a record may lie behind the clock of the broker.',
  'log.message.timestamp.after.max.ms': 'How far the time of a record may be ahead of the clock of the broker.',
  'message.max.bytes': 'The largest batch of records that is taken, as it is compressed.',
  'max.decompressed.message.bytes': 'The largest single record that is taken, as it is when decompressed.',
  'min.insync.replicas': 'How many replicas have to be in sync for a write with acks=all to be taken.',
  'unclean.leader.election.enable':
    'Whether a replica that was not in sync may lead when there is no other; records may be lost then.',
  'compression.type': 'How records are compressed on the disk; producer leaves them as they came.',
  'compression.gzip.level': 'The level of gzip where compression.type is gzip.',
  'compression.lz4.level': 'The level of lz4 where compression.type is lz4.',
  'compression.zstd.level': 'The level of zstd where compression.type is zstd.',

  // The log cleaner
  'log.cleaner.enable': 'Whether logs with the policy compact are cleaned.',
  'log.cleaner.threads': 'The threads that clean logs.',
  'log.cleaner.io.max.bytes.per.second': 'How much the cleaner reads and writes a second, all threads together.',
  'log.cleaner.dedupe.buffer.size': 'The memory in which all threads of the cleaner remember keys.',
  'log.cleaner.io.buffer.size': 'The memory through which all threads of the cleaner copy records.',
  'log.cleaner.io.buffer.load.factor':
    'How full the memory for keys may get: more keys in one go, and more that collide.',
  'log.cleaner.backoff.ms': 'How long the cleaner sleeps when there is nothing to clean.',
  'log.cleaner.min.cleanable.ratio': 'The part of a log that has to be uncleaned before it is worth cleaning.',
  'log.cleaner.delete.retention.ms': 'How long the marks of deleted keys stay, so that readers see them.',
  'log.cleaner.min.compaction.lag.ms': 'How long a record stays uncleaned at the least.',
  'log.cleaner.max.compaction.lag.ms': 'How long a record stays uncleaned at the most.',

  // Replication
  'replica.lag.time.max.ms': 'A follower that has not caught up for so long is out of sync.',
  'replica.socket.timeout.ms': 'How long a leader may take to answer a follower.',
  'replica.socket.receive.buffer.bytes': 'The receive buffer of the sockets to leaders.',
  'replica.fetch.max.bytes': 'How much a follower asks of one partition at a time; a larger batch comes all the same.',
  'replica.fetch.wait.max.ms': 'How long a leader waits for new records before it answers a follower.',
  'replica.fetch.backoff.ms': 'The pause after a fetch that failed.',
  'replica.fetch.min.bytes': 'How much a leader collects before it answers a follower, unless the time is over.',
  'replica.fetch.response.max.bytes': 'How much one answer brings a follower; a larger batch comes all the same.',
  'num.replica.fetchers': 'How many connections fetch from each leader at the same time.',
  'replica.high.watermark.checkpoint.interval.ms': 'How often the high watermarks are written to the disk.',
  'replica.selector.class': 'How a consumer is shown a replica that is near to it.',
  'auto.leader.rebalance.enable': 'Whether leadership goes back to the preferred replicas by itself.',
  'leader.imbalance.check.interval.seconds':
    'How often it is looked for partitions that their preferred replica does not lead.',
  'leader.replication.throttled.rate': 'How many bytes a second this broker sends to followers of throttled replicas.',
  'follower.replication.throttled.rate': 'How many bytes a second this broker fetches for throttled replicas.',
  'replica.alter.log.dirs.io.max.bytes.per.second':
    'How many bytes a second are copied between the directories of this broker.',

  // Fetches and requests that wait
  'fetch.max.bytes': 'The most that one answer brings a consumer or follower, whatever it asks for.',
  'max.incremental.fetch.session.cache.slots': 'How many fetch sessions are remembered.',
  'fetch.purgatory.purge.interval.requests':
    'After so many fetches the finished ones are dropped from those that wait.',
  'producer.purgatory.purge.interval.requests':
    'After so many writes the finished ones are dropped from those that wait.',
  'delete.records.purgatory.purge.interval.requests':
    'After so many deletions of records the finished ones are dropped from those that wait.',
  'share.fetch.purgatory.purge.interval.requests':
    'After so many fetches of share groups the finished ones are dropped from those that wait.',

  // Groups
  'group.coordinator.rebalance.protocols': 'The kinds of groups that are served.',
  'group.coordinator.threads': 'The threads of the group coordinator.',
  'group.coordinator.background.threads': 'The threads for assignments and other long work of the group coordinator.',
  'group.coordinator.append.linger.ms':
    'How long the group coordinator collects records before it writes them; -1 leaves it to the coordinator.',
  'group.coordinator.cached.buffer.max.bytes':
    'The largest buffer that the group coordinator keeps for its next write.',
  'group.min.session.timeout.ms': 'The shortest session timeout that a member of a classic group may ask for.',
  'group.max.session.timeout.ms': 'The longest session timeout that a member of a classic group may ask for.',
  'group.initial.rebalance.delay.ms':
    'How long an empty classic group waits for more members before its first rebalance.',
  'group.max.size': 'The most members of a classic group.',
  'group.consumer.max.size': 'The most members of a consumer group.',
  'group.consumer.assignors': 'The assignors of consumer groups; the first one is the default.',
  'group.consumer.migration.policy':
    'Whether groups may change between the classic and the consumer protocol, and in which direction.',
  'group.share.max.size': 'The most members of a share group.',
  'group.share.assignors': 'The assignors of share groups.',
  'group.share.max.share.sessions': 'The most sessions of share consumers on this broker.',
  'group.streams.max.size': 'The most members of a streams group.',
  'group.streams.max.standby.replicas': 'The most standby replicas that a streams group may be set to.',
  'group.streams.assignors': 'The assignors of streams groups; the first one is the default.',
  'group.streams.rack.aware.assignment.tags': 'Tags of clients over whose values standby replicas are spread.',
  'group.streams.topology.description.plugin.class':
    'A class of Java that keeps descriptions of the topologies of streams groups.',

  // Committed offsets
  'offset.metadata.max.bytes': 'The longest note that may be committed with an offset.',
  'offsets.commit.timeout.ms': 'How long a commit waits for the replicas of the offsets topic.',
  'offsets.load.buffer.size': 'How much is read at a time when committed offsets are loaded.',
  'offsets.topic.num.partitions': 'The partitions of the offsets topic; not to be changed once it exists.',
  'offsets.topic.replication.factor':
    'The replicas of the offsets topic; it cannot be made before there are so many brokers.',
  'offsets.topic.segment.bytes': 'The segment size of the offsets topic.',
  'offsets.topic.compression.codec': 'How the offsets topic is compressed: 0 not, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  'offsets.retention.minutes': 'How long the offsets of a group without members are kept.',
  'offsets.retention.check.interval.ms': 'How often it is looked for offsets that have grown too old.',

  // Share groups
  'share.coordinator.state.topic.num.partitions':
    'The partitions of the topic with the state of share groups; not to be changed once it exists.',
  'share.coordinator.state.topic.replication.factor': 'The replicas of the topic with the state of share groups.',
  'share.coordinator.state.topic.min.isr': 'min.insync.replicas of the topic with the state of share groups.',
  'share.coordinator.state.topic.segment.bytes': 'The segment size of the topic with the state of share groups.',
  'share.coordinator.state.topic.compression.codec':
    'How the state of share groups is compressed: 0 not, 1 gzip, 2 snappy, 3 lz4, 4 zstd.',
  'share.coordinator.threads': 'The threads of the share coordinator.',
  'share.coordinator.snapshot.update.records.per.snapshot':
    'After so many changes of the state of a share partition it is written as a whole.',
  'share.coordinator.load.buffer.size': 'How much is read at a time when the state of share groups is loaded.',
  'share.coordinator.append.linger.ms':
    'How long the share coordinator collects records before it writes them; -1 leaves it to the coordinator.',
  'share.coordinator.write.timeout.ms': 'How long the share coordinator waits for the replicas of its topic.',
  'share.coordinator.cached.buffer.max.bytes':
    'The largest buffer that the share coordinator keeps for its next write.',
  'errors.deadletterqueue.auto.create.topics.enable':
    'Whether the topic for the records that a share group gives up is made when it does not exist.',
  'errors.deadletterqueue.topic.name.prefix': 'How the names of such topics have to begin; empty for any name.',

  // Transactions and producers
  'transaction.state.log.num.partitions':
    'The partitions of the topic with the state of transactions; not to be changed once it exists.',
  'transaction.state.log.replication.factor': 'The replicas of the topic with the state of transactions.',
  'transaction.state.log.min.isr': 'min.insync.replicas of the topic with the state of transactions.',
  'transaction.state.log.segment.bytes': 'The segment size of the topic with the state of transactions.',
  'transaction.state.log.load.buffer.size': 'How much is read at a time when the state of transactions is loaded.',
  'transaction.partition.verification.enable':
    'Whether it is checked that a partition belongs to the transaction that writes to it.',
  'transaction.max.timeout.ms': 'The longest timeout that a transaction may ask for.',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms':
    'How often transactions are aborted whose time is over.',
  'transaction.remove.expired.transaction.cleanup.interval.ms':
    'How often transactional ids are removed that have expired.',
  'transaction.two.phase.commit.enable': 'Whether a transaction may be prepared and committed from outside.',
  'transactional.id.expiration.ms': 'How long a transactional id is remembered without use.',
  'producer.id.expiration.ms': 'How long a producer is remembered by a partition that it writes to no more.',
  'add.partitions.to.txn.retry.backoff.ms': 'The pause before a partition is added to a transaction again.',
  'add.partitions.to.txn.retry.backoff.max.ms': 'How long the broker itself tries to add a partition to a transaction.',

  // Quotas and metrics
  'quota.window.num': 'How many samples are kept for the quotas of clients.',
  'quota.window.size.seconds': 'The time of one sample for the quotas of clients.',
  'replication.quota.window.num': 'How many samples are kept for the throttles of replication.',
  'replication.quota.window.size.seconds': 'The time of one sample for the throttles of replication.',
  'alter.log.dirs.replication.quota.window.num':
    'How many samples are kept for the throttle of moves between directories.',
  'alter.log.dirs.replication.quota.window.size.seconds':
    'The time of one sample for the throttle of moves between directories.',
  'controller.quota.window.num': 'How many samples are kept for the quotas of changes to topics.',
  'controller.quota.window.size.seconds': 'The time of one sample for the quotas of changes to topics.',
  'client.quota.callback.class': 'A class of Java that decides on the quotas of clients.',
  'metrics.num.samples': 'How many samples a metric is made of.',
  'metrics.sample.window.ms': 'The time of one sample of a metric.',
  'metrics.recording.level': 'How fine metrics are recorded: INFO, DEBUG or TRACE.',
  'metric.reporters': 'Classes of Java that are told the metrics.',
  'kafka.metrics.reporters': 'Classes of Java that are told the metrics of the older kind.',
  'kafka.metrics.polling.interval.secs': 'How often the reporters of the older kind are told the metrics.',
  'telemetry.max.bytes': 'The most metrics that a client may push at a time.',

  // Plugins and values from elsewhere
  'config.providers':
    'Names of providers from which this file may take values: the environment, other files, directories.',
  'authorizer.class.name': 'The class that decides who may do what; empty where every client may do everything.',
  'principal.builder.class': 'A class of Java that tells who a client is.',
  'security.providers': 'Classes of Java that bring algorithms for security.',

  // TLS
  'ssl.client.auth': 'Whether clients need a certificate: required, requested, or none.',
  'ssl.principal.mapping.rules': 'How the name in a certificate becomes the name of a user.',
  'ssl.allow.dn.changes': 'Whether a new key store may have certificates for another name.',
  'ssl.allow.san.changes': 'Whether a new key store may have certificates for other alternative names.',
  'ssl.protocol': 'The version of TLS that is offered first.',
  'ssl.provider': 'The provider of TLS within Java.',
  'ssl.enabled.protocols': 'The versions of TLS that are allowed.',
  'ssl.keystore.type': 'The format of the key store: JKS, PKCS12 or PEM.',
  'ssl.keystore.location': 'The file with the key and the certificate of this node.',
  'ssl.keystore.password': 'The password of the key store.',
  'ssl.key.password': 'The password of the key within the key store.',
  'ssl.keystore.key': 'The key itself, in PEM.',
  'ssl.keystore.certificate.chain': 'The certificates that belong to the key, in PEM.',
  'ssl.truststore.type': 'The format of the trust store: JKS, PKCS12 or PEM.',
  'ssl.truststore.location': 'The file with the certificates that are trusted.',
  'ssl.truststore.password': 'The password of the trust store.',
  'ssl.truststore.certificates': 'The certificates that are trusted, in PEM.',
  'ssl.keymanager.algorithm': 'The algorithm of the key manager within Java.',
  'ssl.trustmanager.algorithm': 'The algorithm of the trust manager within Java.',
  'ssl.endpoint.identification.algorithm':
    'How the name of a server is compared with its certificate; empty for not at all.',
  'ssl.secure.random.implementation': 'The source of random numbers for TLS within Java.',
  'ssl.cipher.suites': 'The cipher suites that are allowed; empty for those that are usual.',
  'ssl.engine.factory.class': 'A class of Java that makes the TLS engine.',

  // SASL
  'sasl.enabled.mechanisms': 'The ways in which clients may authenticate by SASL.',
  'sasl.mechanism.inter.broker.protocol': 'How brokers authenticate to each other.',
  'sasl.mechanism.controller.protocol': 'How nodes authenticate to controllers.',
  'sasl.jaas.config': 'Login modules with their options, as in a JAAS file.',
  'sasl.server.max.receive.size': 'The largest message that is read before a client has authenticated.',
  'sasl.server.callback.handler.class': 'A class of Java that answers what a SASL server asks.',
  'sasl.client.callback.handler.class': 'A class of Java that answers what a SASL client asks.',
  'sasl.login.class': 'A class of Java that logs in.',
  'sasl.login.callback.handler.class': 'A class of Java that answers what a login asks.',
  'sasl.login.connect.timeout.ms': 'How long a connection to the provider of a login may take.',
  'sasl.login.read.timeout.ms': 'How long an answer of the provider of a login may take.',
  'sasl.login.retry.backoff.ms': 'The first pause after a login that failed.',
  'sasl.login.retry.backoff.max.ms': 'The longest pause after logins that failed.',
  'sasl.login.refresh.window.factor': 'The part of its life after which a credential is renewed.',
  'sasl.login.refresh.window.jitter': 'How much chance there is in that time.',
  'sasl.login.refresh.min.period.seconds': 'How long a credential is used at the least before it is renewed.',
  'sasl.login.refresh.buffer.seconds': 'How long before its end a credential is renewed at the latest.',
  'sasl.kerberos.service.name': 'The name under which Kerberos knows the brokers.',
  'sasl.kerberos.principal.to.local.rules': 'How a principal of Kerberos becomes the name of a user.',
  'sasl.kerberos.kinit.cmd': 'Where the command kinit is.',
  'sasl.kerberos.ticket.renew.window.factor': 'The part of its life after which a ticket is renewed.',
  'sasl.kerberos.ticket.renew.jitter': 'How much chance there is in that time.',
  'sasl.kerberos.min.time.before.relogin': 'The shortest time between two logins to Kerberos.',
  'sasl.oauthbearer.jwt.retriever.class': 'A class of Java that fetches tokens.',
  'sasl.oauthbearer.jwt.validator.class': 'A class of Java that checks tokens.',
  'sasl.oauthbearer.scope': 'The scope for which a token is asked.',
  'sasl.oauthbearer.client.credentials.client.id': 'The id with which a token is asked for.',
  'sasl.oauthbearer.client.credentials.client.secret': 'The secret with which a token is asked for.',
  'sasl.oauthbearer.assertion.algorithm': 'How an assertion is signed.',
  'sasl.oauthbearer.assertion.claim.aud': 'The audience of an assertion.',
  'sasl.oauthbearer.assertion.claim.exp.seconds': 'How long an assertion is valid.',
  'sasl.oauthbearer.assertion.claim.iss': 'The issuer of an assertion.',
  'sasl.oauthbearer.assertion.claim.jti.include': 'Whether an assertion gets an id of its own.',
  'sasl.oauthbearer.assertion.claim.nbf.seconds': 'How long before now an assertion begins to be valid.',
  'sasl.oauthbearer.assertion.claim.sub': 'The subject of an assertion.',
  'sasl.oauthbearer.assertion.file': 'A file with an assertion that was signed before.',
  'sasl.oauthbearer.assertion.private.key.file': 'The file with the key that signs assertions.',
  'sasl.oauthbearer.assertion.private.key.passphrase': 'The password of the key that signs assertions.',
  'sasl.oauthbearer.assertion.template.file': 'A file with further claims of an assertion.',
  'sasl.oauthbearer.scope.claim.name': 'The claim of a token that holds its scope.',
  'sasl.oauthbearer.sub.claim.name': 'The claim of a token that holds the name of its user.',
  'sasl.oauthbearer.token.endpoint.url': 'Where tokens are fetched.',
  'sasl.oauthbearer.jwks.endpoint.url': 'Where the keys are that tokens are checked with.',
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': 'How long those keys are used before they are fetched again.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': 'The first pause after those keys could not be fetched.',
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': 'The longest pause after those keys could not be fetched.',
  'sasl.oauthbearer.clock.skew.seconds': 'How much the clocks of provider and broker may differ.',
  'sasl.oauthbearer.expected.audience': 'Audiences of which a token has to name one.',
  'sasl.oauthbearer.expected.issuer': 'The issuer that a token has to name.',
  'sasl.oauthbearer.allow.unverified.audience': 'Whether tokens for any audience are taken; unsafe.',
  'sasl.oauthbearer.allow.unverified.issuer': 'Whether tokens of any issuer are taken; unsafe.',
  'delegation.token.secret.key': 'The secret that delegation tokens are made and checked with, the same on all nodes.',
  'delegation.token.max.lifetime.ms': 'How long a delegation token may live, however often it is renewed.',
  'delegation.token.expiry.time.ms': 'How long a delegation token is valid until it has to be renewed.',
  'delegation.token.expiry.check.interval.ms': 'How often delegation tokens are removed that have expired.',

  // Tiered storage
  'remote.log.storage.system.enable': 'Whether segments can be kept in a remote storage.',
  'remote.log.storage.manager.class.name': 'The class of Java that talks to the remote storage.',
  'remote.log.storage.manager.class.path': 'Where that class is.',
  'remote.log.storage.manager.impl.prefix': 'The prefix of the keys that are handed to that class.',
  'remote.log.metadata.manager.class.name':
    'The class of Java that remembers which segments are in the remote storage.',
  'remote.log.metadata.manager.class.path': 'Where that class is.',
  'remote.log.metadata.manager.impl.prefix': 'The prefix of the keys that are handed to that class.',
  'remote.log.metadata.manager.listener.name': 'The listener over which that class reaches the brokers.',
  'remote.log.metadata.custom.metadata.max.bytes': 'The most that the remote storage may note about a segment.',
  'remote.log.index.file.cache.total.size.bytes': 'The room on the disk for indexes of remote segments.',
  'remote.log.manager.thread.pool.size': 'The threads that follow which partitions are led here.',
  'remote.log.manager.copier.thread.pool.size': 'The threads that copy segments to the remote storage.',
  'remote.log.manager.expiration.thread.pool.size': 'The threads that delete old segments from the remote storage.',
  'remote.log.manager.follower.thread.pool.size':
    'The threads that read about remote segments of partitions led elsewhere.',
  'remote.log.manager.task.interval.ms': 'How often it is looked for segments to copy or to delete.',
  'remote.log.manager.copy.max.bytes.per.second': 'How many bytes a second go to the remote storage.',
  'remote.log.manager.copy.quota.window.num': 'How many samples are kept for that limit.',
  'remote.log.manager.copy.quota.window.size.seconds': 'The time of one sample for that limit.',
  'remote.log.manager.fetch.max.bytes.per.second': 'How many bytes a second come from the remote storage.',
  'remote.log.manager.fetch.quota.window.num': 'How many samples are kept for that limit.',
  'remote.log.manager.fetch.quota.window.size.seconds': 'The time of one sample for that limit.',
  'remote.log.reader.threads': 'The threads that read from the remote storage.',
  'remote.log.reader.max.pending.tasks': 'How many reads may wait for one of those threads.',
  'remote.fetch.max.wait.ms': 'How long a fetch waits for the remote storage.',
  'remote.list.offsets.request.timeout.ms': 'How long a search for an offset waits for the remote storage.',
  'log.local.retention.ms':
    'How long segments stay here that are in the remote storage as well; -2 for as long as any other.',
  'log.local.retention.bytes':
    'The size of a log here whose segments are in the remote storage as well; -2 for the size of any other.',
  'log.remote.copy.lag.ms':
    'The age from which a finished segment goes to the remote storage; -1 for when it would leave this disk.',
  'log.remote.copy.lag.bytes':
    'How much has to come behind a finished segment before it goes to the remote storage; -1 for when it would leave this disk.',
  'follower.fetch.last.tiered.offset.enable': 'Whether a new follower begins behind what is in the remote storage.',

  // Topics only
  'segment.ms': 'The age at which a log begins a new segment.',
  'segment.jitter.ms': 'How much a log may be early with that, by chance, so that not all roll at once.',
  'retention.ms': 'How long records are kept; -1 for ever.',
  'flush.ms': 'The longest time that records wait to be forced to the disk.',
  'leader.replication.throttled.replicas':
    'Replicas, as partition:broker, to which their leaders send no faster than the throttle; * for all.',
  'follower.replication.throttled.replicas':
    'Replicas, as partition:broker, that fetch no faster than the throttle; * for all.',
  'remote.storage.enable': 'Whether segments of this topic are kept in the remote storage.',
  'remote.log.copy.disable': 'Whether no more segments go to the remote storage; those that are there can be read.',
  'remote.log.delete.on.disable': 'Whether the remote segments are deleted when remote.storage.enable is taken back.',
  'errors.deadletterqueue.group.enable': 'Whether share groups may write the records that they give up to this topic.',

  // Groups only
  'consumer.session.timeout.ms': 'After so long without a heartbeat a member is taken out of its consumer group.',
  'consumer.heartbeat.interval.ms': 'How often the members of a consumer group send a heartbeat.',
  'consumer.assignment.interval.ms': 'The shortest time between two assignments of a consumer group.',
  'share.session.timeout.ms': 'After so long without a heartbeat a member is taken out of its share group.',
  'share.heartbeat.interval.ms': 'How often the members of a share group send a heartbeat.',
  'share.record.lock.duration.ms': 'How long a record belongs to the member that has fetched it.',
  'share.delivery.count.limit': 'How often a record is handed out before it is given up.',
  'share.partition.max.record.locks': 'How many records of a partition may be handed out and not acknowledged.',
  'share.auto.offset.reset': 'Where a share group begins to read: earliest, latest, or by_duration: with a time.',
  'share.isolation.level': 'Whether a share group sees records of transactions that are not committed.',
  'share.renew.acknowledge.enable': 'Whether members may keep a record for longer by renewing it.',
  'share.assignment.interval.ms': 'The shortest time between two assignments of a share group.',
  'streams.session.timeout.ms': 'After so long without a heartbeat a member is taken out of its streams group.',
  'streams.heartbeat.interval.ms': 'How often the members of a streams group send a heartbeat.',
  'streams.num.standby.replicas': 'How many further members keep a copy of the state of each task.',
  'streams.initial.rebalance.delay.ms':
    'How long an empty streams group waits for more members before its first assignment.',
  'streams.assignment.interval.ms': 'The shortest time between two assignments of a streams group.',
  'consumer.assignor.offload.enable':
    'Whether the assignments of a consumer group are worked out beside its other requests.',
  'share.assignor.offload.enable': 'Whether the assignments of a share group are worked out beside its other requests.',
  'streams.assignor.offload.enable':
    'Whether the assignments of a streams group are worked out beside its other requests.',
  'streams.assignor.name': 'The assignor of a streams group; without it the first of the broker.',
  'streams.num.warmup.replicas': 'How many further members may prepare the state of tasks that are to move to them.',
  'streams.acceptable.recovery.lag':
    'How many records a member may be behind with the state of a task and still get it.',
  'streams.task.offset.interval.ms': 'How often members tell how far they are with the state of their tasks.',
  'streams.rack.aware.assignment.tags':
    'Tags of clients over whose values the standby replicas of a streams group are spread.',
  'errors.deadletterqueue.topic.name': 'The topic for the records that a share group gives up.',
  'errors.deadletterqueue.copy.record.enable':
    'Whether such a record is written there whole, or only where it came from.',

  // Client metrics subscriptions
  metrics: 'Prefixes of the names of metrics that clients push; empty for none, * for all.',
  'interval.ms': 'How often clients push their metrics.',
  match: 'Which clients are meant, as attribute=regular expression.',
};

/** `group.consumer.min.session.timeout.ms` bounds `group.consumer.session.timeout.ms`. */
const BOUND = /^(group\.(?:consumer|share|streams))\.(min|max)\.(.+)$/;

/**
 * The documentation of a key. For a broker key that sets the default of a group's key it includes that key; `synonyms`
 * are the broker keys behind a topic's key.
 */
export function documentationOf(name: string, synonyms: readonly string[] = []): string | null {
  for (const known of [name, ...synonyms]) {
    const sentence = Object.hasOwn(SENTENCES, known) ? SENTENCES[known] : undefined;
    if (sentence !== undefined) return sentence;
  }
  const bound = BOUND.exec(name);
  if (bound !== null) {
    return `The ${bound[2] === 'min' ? 'smallest' : 'largest'} value that ${bound[1]}.${bound[3]} may have, for one group too.`;
  }
  for (const [ofGroup, ofBroker] of GROUP_SYNONYMS) {
    if (ofBroker === name) return `${SENTENCES[ofGroup]} Single groups may have another value.`;
  }
  return null;
}
