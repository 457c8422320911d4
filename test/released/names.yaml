# The names that releases export from each import path. Add to this list; never remove from it.
# A class is a value and a type.
hearsay:
  classes: Answers Cache Cluster ClusterObserver Everywhere HearsayError LockLostError MemberState
    Members OwnState Ring SerfNode SharedMap Topic UsageError
  values: ERROR_CODES OBSERVED_SYSTEMS joinCluster joinSerf liveIo metaOf observeCluster
    reloadCertificates rotateKeys shareCluster
  types: Accusation Address Aggregate Answer AnswerError AskedHelper CacheKey CacheOptions
    CacheStats Closed ClusterCounters ClusterEvent ClusterEventOf ClusterEventType ClusterOf
    ClusterSetup Confirmations Content Contract DiscoveryOptions EntryOptions ErrorCode EventStream
    EverywhereChange HearsayCounts HostCounters IdentityOptions Io JobOptions JoinClusterOptions
    JoinRequest JoinSerfOptions Json JsonLike Lease ListenOptions Listener LoadOptions Loader
    LockBlocker LockHandle LockInfo LockOptions LockStatus Logger MapChange Member MemberValue
    MembersChange MessageCounts MessageHandler Met NodeId ObserveOptions ObserveTls ObservedEvent
    ObservedEventOf ObservedEventType ObservedMember ObservedSystem Offer OfferOptions Overflow
    PickOptions Preset ProbeFailure ProbePath ProbeRecord Program ProtocolCounters PublishOptions
    QueryHandler QueryOptions QuerySummary ReceivedMessage ReceivedQuery Referee RefereeAnswer
    RefereeChange RefereeRecord RefereeRequest RingMove RingOptions RingSendOptions
    RotateKeysOptions RotatedKeys RotationProgress RunOnceOptions RunOnceResult SeedsFunction
    SeedsRequest SendOptions SerfAnswer SerfNodeEvents SerfNodeHost SerfPublishOptions
    SerfQueryHandler SerfUserEvent Serializer ServiceEvent ServiceFilter ServiceInstance Services
    ShareOptions Singleton SingletonOptions SingletonSteps StateChange Status Streams
    SubscribeOptions Tags TlsOptions TopicListener TopicNotice Trace TraceNode Traced Trouble
    TroubleCause Tuning TypedCluster TypedEverywhere TypedMap TypedMemberState TypedOwnState
    TypedTopic Undelivered Unsubscribe WatchOptions WriteOptions ZoneSummary
hearsay/client:
  classes: HearsayClient HearsayError UsageError
  values: BYTES_TYPE
  types: Access AgentEvent AgentEventsOptions AgentInfo Aggregate ClusterStatus CommandCounts
    CommonTag DataDirInfo DataScope Disconnected ErrorCode Expiry FetchLike FetchOptions FetchReader
    FetchResponse FlappingMember FollowNotice HearsayClientOptions HistoryEntry HistoryEvent
    IdentityInfo JsonContent JsonLike KeyChanged Lease ListedEntry ListedMember LockInfo LockOptions
    LockReport LockStatus MemberDetails MemberGroup MissingProcess NamedHistoryEntry PublishRequest
    QueryNotice QueryRequest RecordedStatus RecordedView RotationNotice ServiceCounts
    ServiceInstance StatusCounts TagCounts TagsChanged Trace TraceNode TraceRequest Traced
    WatchNotice
hearsay/core:
  classes: HearsayError InvariantError RecordingEnv UsageError Xoshiro128
  values: ADDRESS_BYTES ANYONE BROKEN ENVELOPE_BYTES ERROR_CODES NOBODY NODE_ID_BYTES
    PACKET_BYTES_MAX PACKET_QUEUE_BYTES_MAX ROUNDING_MS SIGNATURE_BYTES SIGNING_KEY_BYTES
    STREAM_BYTES_MAX STREAM_QUEUE_BYTES_MAX assert broken collectMarks countDuration coverageMark
    equalBytes exp hashText invariantBroken isContent ln log10 log2 mark mix32 newDurationCounts
    proofBytes slotOf unreachable varintBytes
  types: Address Book Codec Content ContentReference Crypto Design Disconnection DurationCounts
    Effect Env ErrorCode HeldEntry Holding Host HostCounters HostEvent Lane LogRecord MemberView
    Membership MessageCounts NodeId PacketCounts Peer Proof Protocol Random Reader ResourceUsage
    SendFailure SignatureScheme Status StreamTrouble Why Writer
hearsay/designs/akka:
  classes: AkkaProtocol
  values: AKKA_DEFAULTS MEMBER_STATUSES akka akkaCodec akkaConfig
  types: AkkaConfig AkkaEnv AkkaEvent AkkaMember AkkaMessage AkkaStatus ClusterState Observation
hearsay/designs/cassandra:
  classes: CassandraProtocol
  values: CASSANDRA_DEFAULTS VERSION_MAX cassandra cassandraCodec cassandraConfig digestOf
    updateAfter versionOf
  types: CassandraConfig CassandraEnv CassandraEvent CassandraMessage Digest EndpointDetails
    EndpointState EndpointStatus StateUpdate
hearsay/designs/dynamo:
  classes: DynamoProtocol
  values: DYNAMO_DEFAULTS dynamo dynamoCodec dynamoConfig
  types: DynamoConfig DynamoEnv DynamoEvent DynamoMessage MembershipChange ValueVersion
hearsay/designs/fabric:
  classes: FabricProtocol
  values: FABRIC_DEFAULTS fabric fabricCodec fabricConfig
  types: AliveMessage FabricConfig FabricEnv FabricEvent FabricMessage LedgerBlock PushedItem
hearsay/designs/hearsay:
  classes: Data HearsayProtocol HearsayShared ProcessSharedData Queries QueryFeature StateFeature
    TopicFeature Topics
  values: CERTIFICATE_BYTES_MAX DIRECT_BYTES_MAX DIRECT_MS_MAX DIRECT_NAME_BYTES_MAX EMPTY_KEY
    FULL_ROLE IDENTITY_FAULTS JOB_KEY_BYTES_MAX LEAVE_TIMEOUT_MS NO_EXPIRY_MS NO_RANGE NO_VALUE
    OWN_PREFIX PRESETS QUERY_BYTES_MAX QUERY_MS_MAX QUERY_NAME_BYTES_MAX TRACE_QUERY
    VOTERS_BYTES_MAX VOTERS_MAX VOTE_MS checkIdentity checkQueryName checkTags checkTopic checkZone
    decodeCertificate decodePresented decodeTraceQuestion decodeTraceReport encodeCertificate
    encodeTraceQuestion encodeTraceReport factBytes faultText grantOf hearsay hearsayConfig isDirect
    isFeatureRecord isIssuedBy isOfQueries isOfTopics isOfVoting isWithin issueCertificate
    memberInfoBytes periodFault rejectionReason simulatedIdentity zoneProblem
  types: Accusation Ack Admit AllowedMember Asked AskedHelper Certificate DataAgree DataAhead
    DataAsk DataCompare DataEvent DataGossip DataMessage DataPage DataSymbols DataWord DirectDial
    DirectEvent DirectFragments DirectHeader DirectMessage DirectOutcome EventRange EventRun
    EventsDrained Fact FeatureMessage FetchRange Fragment Gossip Grant HearsayConfig HearsayCounts
    HearsayEnv HearsayEvent HearsayMessage Identity IdentityEvent IdentityFault JobDecided
    JobOutcome Join JoinReply LinkNote LinkStep Load LogRange LogRangeRequest MapStatus Member
    MemberInfo MemberUpdate MembershipEvent MembershipMessage Memory Met Nack NamedKey News Note
    OwnAnswer PackPublished PacketMessage Page PartMessage Ping PingRequest Preset Probe ProbeAnswer
    ProbeFailure ProbePath ProbeRecord ProtocolCounters Publication PublishedEvent PushPullRequest
    PushPullState QueriesCounts Query QueryAck QueryAnswer QueryCounts QueryEnd QueryEvent QueryId
    QueryMessage QueryOutcome QueryReceipt QuerySpec Question Range ReceiverLags Refusal ReplyKind
    RequestCounts ResourceCounts Role Run RunOnceResult Shown Span StateChecksum StateClockSkew
    StateEntries StateEqual StateEvent StateGossip StateMessage StateRequest StateSymbols
    StateVersion StreamMessage StreamPing Streams Sync Tags Ticket Told TopicDigest TopicDoubt
    TopicEvent TopicFanOut TopicFetch TopicFetchReply TopicFlow TopicLink TopicMessage TopicPage
    TopicWant TopicWord TraceQuestion TraceReport Traced Trust TrustChange TrustedKey Undelivered
    Verdict VisibleEntry Vote VoteMessage VoteReply VoteRequest Wanted ZoneSummary
hearsay/designs/heartbeat:
  classes: HeartbeatProtocol
  values: HEARTBEAT_DEFAULTS HEARTBEAT_MAX INCARNATION_MAX NAME_BYTES_MAX Timer heartbeat
    heartbeatCodec heartbeatConfig parcel splitIntoMessages viewOf
  types: Fact HeartbeatConfig HeartbeatEnv HeartbeatEvent HeartbeatMessage HeartbeatMode
    HeartbeatStatus MemberEntry
hearsay/designs/redis-cluster:
  classes: RedisClusterProtocol
  values: NO_SLOTS REDIS_CLUSTER_DEFAULTS SLOTS coveredShare equalSlots keySlot parseSlots
    redisCluster redisClusterCodec redisClusterConfig slotsOf
  types: ClusterHeader GossipEntry NodeStatus RedisClusterConfig RedisClusterEnv RedisClusterEvent
    RedisClusterMessage SlotSet
hearsay/designs/rumor:
  classes: RumorProtocol
  values: RUMOR_DEFAULTS RUMOR_MODES rumor rumorCodec rumorConfig
  types: RumorConfig RumorEnv RumorEvent RumorMessage RumorMode
hearsay/designs/serf:
  classes: SerfProtocol
  values: SERF_DEFAULTS SERF_PRESETS serf serfCodec serfConfig updateBytes
  types: MemberRecord PushedMember SerfClocks SerfConfig SerfEnv SerfEvent SerfMessage SerfQuery
    SerfQueryAnswer SerfState SerfUpdate UserEvent
hearsay/express:
  values: clusterRoutes
  types: ClusterRoutesOptions
hearsay/fastify:
  values: clusterRoutes
  types: ClusterRoutesOptions
hearsay/hono:
  values: clusterRoutes
  types: ClusterRoutesOptions
hearsay/keyv:
  values: createKeyvStore
  types: KeyvStore KeyvStoreOptions
hearsay/kubernetes:
  values: kubernetesReferee
  types: KubernetesRefereeOptions
hearsay/lab:
  classes: Coverage SearchCoverage SimulatorBenchmark SpeedRun SyncTrial UsageError
  values: ADVICE_RUNS_MAX COMPARED_DESIGNS DESIGN_NAMES EXCEPTION LATENCY LATENCY_MAX REFERENCES
    RUMOR_MODES RUMOR_NODES_MAX SCENARIO_DESIGNS SITUATION SPREAD_PERCENTS STOP_RULES SUBJECT_NAMES
    SYNC_FACT_BYTES SYNC_STRATEGIES advise ask cheapestFrom combinations compare confidence95
    converge csv csvRow dataHealing detect deviation differenceGrid estimateConverge eventsHealing
    expectedMeasures experiment falseAlarmRun firstViolation fixedPoint flapping groupBy
    hasMemberLists headOf infectAndDieMessages isComparison isUnexpected joinStorm largeValue
    mainMeasure massRestart mean measureScenario median middleOf milliseconds openTrial
    parseSweepValue planComparison planSweep quantile queryRun quiet randomScenario recordEventRoute
    recordTimeline residueInTheory roundsInTheory rumor rumorBytes runsFor search searchSeed
    searchSettings shrink simulate sorted spreadEvents spreadRumors startMeasures starve storm
    summarize sweepRow sweepSync systemResults textTable
  types: Advice AdviceOptions AdviceSearch Alarm AskOptions AskResult Belief Cell ChangeKind
    ChangeTimes CheapestFrom Comparison ComparisonOptions ConvergeOptions ConvergeResult
    ConvergeRoundsOptions DataHealingOptions DataHealingResult DesignName DetectOptions DetectResult
    EventBytes EventReceipt EventRoute EventsHealingOptions EventsHealingResult EventsOptions
    EventsResult Expectation Expectations ExperimentOptions ExperimentRow FalseAlarmCounts
    FlappingOptions FlappingResult Formula GossipAgent GossipDone GossipModule GossipNode
    GossipProgram GossipStatus GossipWorld GossipWrite LabNode LabProgram LargeValueOptions
    LargeValueResult LatencyRange MassRestartOptions MassRestartResult MeasuredRun MeasuredSettings
    Measurements Measures MessageTotal ObservedConvergeResult ObservedDetectResult Opinion
    OpinionSpan Prediction QuietOptions QuietResult RandomScenarioOptions Reached Reference
    ReferenceValue Row RumorMeasure RumorMode RumorOptions RumorResult RumorRun RumorSample
    SearchFinding SearchOptions SearchResult SeedResult SettingSummary ShrinkOptions Shrunk
    ShutPorts SimulateOptions SimulateResult Situation SpeedOptions SpeedPhase SpreadTimes
    StarveOptions StarveResult StatusChange StopRuleName StormOptions StormResult SweepHead
    SweepOptions SweepParameter SweepPlan SweepResults SweepRow SweepRun SweepValue SyncLoad
    SyncMode SyncResult SyncStrategy SyncWay SystemResult SystemValue Timeline Trial TrialOptions
    Tuning Verdict
hearsay/metrics:
  values: createMetrics
  types: Metrics MetricsOptions TracingContexts
hearsay/nestjs:
  classes: ClusterHealthIndicator HearsayModule
  values: ClusterJob ClusterSingleton createThrottlerStorage
  types: ClusterJobOptions ClusterThrottlerStorage HearsayModuleAsyncOptions ScheduledRun
hearsay/nestjs/socket.io:
  classes: ClusterIoAdapter
hearsay/net:
  classes: Counters Impairments NetHost StreamTls
  values: drawSecret ed25519 hashCluster keyringOf nodeCrypto openHost parseKey parseKeys
    parseSecret shareOf sharedContextOf
  types: Bind Direction ImpairmentSettings NodeKey OpenHostOptions Place SecretKey Shared
    SharedDesign TlsTexts Transport
hearsay/next:
  values: createCacheHandler
  types: CacheHandler CacheHandlerOptions
hearsay/node-cron:
  values: createRunCoordinator
hearsay/postgres:
  values: postgresReferee postgresSeeds
  types: PostgresConnectionOptions PostgresQuery PostgresRefereeOptions PostgresSeedsOptions
hearsay/rate-limit:
  values: createStore
  types: ExactStoreOptions RateLimitStore RateLimitStoreOptions
hearsay/sim:
  classes: Accuracy Bounded Completeness Convergence DataAgreement Departure Invariants NoGhosts
    NoResurrection NoStuckSuspicion OneLife RunError SimHost Simulation
  values: LATENCY_DEFAULT addressOf healthyFor membersFor parseReplay parseScenario pureCrypto
    recordReplay runReplay runScenario scenarioDesign
  types: Bandwidth Birth Checker ConvergedStart Corrupt Counters CutMode DataAgreementOptions Fault
    GivenConfig InstanceOptions LatencyModel LinkBandwidth MessageObserver NetworkModel NodeOptions
    Observed ObservedHost ObservedNode ObservedRun OneWayCut Outcome PairCut Partition Reordering
    Replay ReplayResult Report Restart Scenario ScenarioCheck ScenarioCommand ScenarioDesign
    ScenarioDesigns ScenarioFault ScenarioNode SimulationOptions SteerableDesign SteeredRun TcpFault
    Violation WatchOptions ZoneLatency
hearsay/socket.io:
  values: createAdapter
  types: SocketAdapterOptions
hearsay/testing:
  classes: Accuracy Bounded Completeness Convergence DataAgreement Departure ExploreError Invariants
    NoGhosts NoResurrection NoStuckSuspicion OneLife World WorldError
  values: explore healthyFor membersFor memoryReferee refereeTests
  types: Checker Cluster ClusterEvent DataAgreementOptions Exploration Explored Fault Io
    JoinClusterOptions LatencyModel LogLine NetworkModel Observed ObservedNode Process Program
    RefereeTest RefereeTestOptions Report StartOptions TimedFault TroubleKind TroubleOptions
    TypedCluster Violation WorldOptions
