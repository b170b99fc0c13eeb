// Like kafkajs, the package is CommonJS only, so that `import` and `require` get the same classes, also in a bundle.
const { default: _default, __esModule, ...api } = require('kts/kafkajs');
const Kafka = require('./src/index.js');

module.exports = { ...api, Kafka };
// For default imports that TypeScript or Babel has compiled to CommonJS.
Object.defineProperties(module.exports, { __esModule: { value: true }, default: { value: module.exports } });

// Never runs. Node.js reads the names that ES modules can import from this text.
0 &&
  // biome-ignore lint/suspicious/noAssignInExpressions: the form that Node.js recognizes
  (module.exports = {
    AclOperationTypes,
    AclPermissionTypes,
    AclResourceTypes,
    AssignerProtocol,
    CompressionCodecs,
    CompressionTypes,
    ConfigResourceTypes,
    ConfigSource,
    Kafka,
    KafkaJSAggregateError,
    KafkaJSAlterPartitionReassignmentsError,
    KafkaJSBrokerNotFound,
    KafkaJSConnectionClosedError,
    KafkaJSConnectionError,
    KafkaJSCreateTopicError,
    KafkaJSDeleteGroupsError,
    KafkaJSDeleteTopicRecordsError,
    KafkaJSError,
    KafkaJSFetcherRebalanceError,
    KafkaJSGroupCoordinatorNotFound,
    KafkaJSInvalidLongError,
    KafkaJSInvalidVarIntError,
    KafkaJSInvariantViolation,
    KafkaJSLockTimeout,
    KafkaJSMemberIdRequired,
    KafkaJSMetadataNotLoaded,
    KafkaJSNoBrokerAvailableError,
    KafkaJSNonRetriableError,
    KafkaJSNotImplemented,
    KafkaJSNumberOfRetriesExceeded,
    KafkaJSOffsetOutOfRange,
    KafkaJSPartialMessageError,
    KafkaJSProtocolError,
    KafkaJSRequestTimeoutError,
    KafkaJSSASLAuthenticationError,
    KafkaJSServerDoesNotSupportApiKey,
    KafkaJSStaleTopicMetadataAssignment,
    KafkaJSTimeout,
    KafkaJSTopicMetadataNotLoaded,
    KafkaJSUnsupportedMagicByteInMessageSet,
    PartitionAssigners,
    Partitioners,
    ResourcePatternTypes,
    consumerHealth,
    ktsVersion,
    logLevel,
  });
