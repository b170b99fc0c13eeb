// Typical operations with franz-go, the Go client that uses the newest version of every API.
package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

var admin = kadm.NewClient(client())

func client(options ...kgo.Opt) *kgo.Client {
	made, err := kgo.NewClient(append(options, kgo.SeedBrokers(bootstrap), kgo.MetadataMinAge(100*time.Millisecond), kgo.MetadataMaxAge(time.Second))...)
	if err != nil {
		panic(err)
	}
	return made
}

func makeTopics(ctx context.Context) error {
	retention := "86400000"
	created, err := admin.CreateTopics(ctx, 2, 1, map[string]*string{"retention.ms": &retention}, topics...)
	if err != nil {
		return err
	}
	if err := created.Error(); err != nil {
		return err
	}
	// The partition count is requested first, and a broker may not know it yet.
	err = until(ctx, func() (bool, error) {
		listed, err := admin.ListTopics(ctx, topics[0])
		return len(listed[topics[0]].Partitions) == 2, err
	})
	if err != nil {
		return err
	}
	widened, err := admin.CreatePartitions(ctx, 2, topics[0])
	if err != nil {
		return err
	}
	return widened.Error()
}

func listEverything(ctx context.Context) error {
	return until(ctx, func() (bool, error) {
		listed, err := admin.ListTopics(ctx)
		return len(listed[topics[0]].Partitions) == 4 && listed.Has(topics[1]) && listed.Has(topics[2]), err
	})
}

func describe(ctx context.Context) error {
	brokers, err := admin.ListBrokers(ctx)
	if err != nil {
		return err
	}
	return expect(len(brokers), 1)
}

func read(ctx context.Context, from *kgo.Client, count int) ([]*kgo.Record, error) {
	var records []*kgo.Record
	for len(records) < count {
		fetches := from.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nil, fmt.Errorf("%d of %d records: %w", len(records), count, err)
		}
		records = append(records, fetches.Records()...)
	}
	return records, nil
}

func readCompacted(ctx context.Context) error {
	consumer := client(kgo.ConsumeTopics(compacted...), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.FetchMaxWait(50*time.Millisecond))
	defer consumer.Close()
	for {
		records, err := read(ctx, consumer, 1)
		if err != nil {
			return err
		}
		for _, record := range records {
			if printRecord(record.Topic, record.Offset, record.Key) {
				return nil
			}
		}
	}
}

func allCodecs(ctx context.Context) error {
	codecs := []kgo.CompressionCodec{kgo.NoCompression(), kgo.GzipCompression(), kgo.SnappyCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()}
	for number, codec := range codecs {
		producer := client(kgo.ProducerBatchCompression(codec), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(20*time.Millisecond))
		var batch []*kgo.Record
		for i := range 100 {
			text := strings.Repeat(fmt.Sprintf("%d %d ", number, i), 10)
			batch = append(batch, &kgo.Record{Topic: topics[1], Value: []byte(text), Headers: []kgo.RecordHeader{{Key: "codec"}}})
		}
		if err := producer.ProduceSync(ctx, batch...).FirstErr(); err != nil {
			return err
		}
		producer.Close()
	}
	start := map[string]map[int32]kgo.Offset{topics[1]: {0: kgo.NewOffset().AtStart()}}
	consumer := client(kgo.ConsumePartitions(start))
	defer consumer.Close()
	records, err := read(ctx, consumer, 500)
	if err != nil {
		return err
	}
	for i, record := range records {
		if err := expect(string(record.Value), strings.Repeat(fmt.Sprintf("%d %d ", i/100, i%100), 10)); err != nil {
			return err
		}
	}
	return expect(records[499].Headers[0].Key, "codec")
}

func regularExpression(ctx context.Context) error {
	producer := client()
	defer producer.Close()
	results := producer.ProduceSync(ctx, &kgo.Record{Topic: topics[0], Value: []byte("x")}, &kgo.Record{Topic: topics[2], Value: []byte("x")})
	if err := results.FirstErr(); err != nil {
		return err
	}
	consumer := client(kgo.ConsumerGroup(prefix+"-regex"), kgo.ConsumeRegex(), kgo.ConsumeTopics("^"+prefix+"-[ac]$"), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer consumer.Close()
	records, err := read(ctx, consumer, 2)
	if err != nil {
		return err
	}
	found := []string{records[0].Topic, records[1].Topic}
	slices.Sort(found)
	return expect(strings.Join(found, " "), topics[0]+" "+topics[2])
}

func member() *kgo.Client {
	return client(kgo.ConsumerGroup(group), kgo.ConsumeTopics(topics[0]), kgo.DisableAutoCommit(), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.HeartbeatInterval(200*time.Millisecond))
}

func rebalance(ctx context.Context) error {
	first := member()
	defer first.Close()
	if _, err := read(ctx, first, 1); err != nil {
		return err
	}
	if err := first.CommitUncommittedOffsets(ctx); err != nil {
		return err
	}
	second := member()
	defer second.Close()
	err := until(ctx, func() (bool, error) {
		described, err := admin.DescribeGroups(ctx, group)
		if err != nil {
			return false, err
		}
		found := described[group]
		shares := []int{}
		for _, one := range found.Members {
			if assigned, ok := one.Assigned.AsConsumer(); ok && len(assigned.Topics) == 1 {
				shares = append(shares, len(assigned.Topics[0].Partitions))
			}
		}
		return found.State == "Stable" && slices.Equal(shares, []int{2, 2}), nil
	})
	if err != nil {
		return err
	}
	producer := client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer producer.Close()
	for i := range 80 {
		record := &kgo.Record{Topic: topics[0], Partition: int32(i % 4), Value: []byte("y")}
		if err := producer.ProduceSync(ctx, record).FirstErr(); err != nil {
			return err
		}
	}
	for _, one := range []*kgo.Client{first, second} {
		if _, err := read(ctx, one, 40); err != nil {
			return err
		}
		if err := one.CommitUncommittedOffsets(ctx); err != nil {
			return err
		}
	}
	return nil
}

func groupOffsets(ctx context.Context) error {
	listed, err := admin.ListGroups(ctx)
	if err != nil {
		return err
	}
	if _, ok := listed[group]; !ok {
		return fmt.Errorf("%s is not listed", group)
	}
	sum := func() (total int64, err error) {
		committed, err := admin.FetchOffsets(ctx, group)
		committed.Each(func(answer kadm.OffsetResponse) { total += answer.At })
		return total, err
	}
	total, err := sum()
	if err != nil {
		return err
	}
	if err := expect(total, 81); err != nil {
		return err
	}
	back := kadm.Offsets{}
	for partition := range int32(4) {
		back.AddOffset(topics[0], partition, 5, -1)
	}
	if err := admin.CommitAllOffsets(ctx, group, back); err != nil {
		return err
	}
	if total, err = sum(); err != nil {
		return err
	}
	if err := expect(total, 20); err != nil {
		return err
	}
	deleted, err := admin.DeleteGroup(ctx, group)
	return errors.Join(err, deleted.Err)
}

func offsets(ctx context.Context) error {
	ends, err := admin.ListEndOffsets(ctx, topics[1])
	if err != nil {
		return err
	}
	end, _ := ends.Lookup(topics[1], 0)
	later, err := admin.ListOffsetsAfterMilli(ctx, 1, topics[1])
	if err != nil {
		return err
	}
	first, _ := later.Lookup(topics[1], 0)
	return errors.Join(expect(end.Offset, 500), expect(first.Offset, 0))
}

func configs(ctx context.Context) error {
	value := "5000000"
	altered, err := admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: &value}}, topics[1])
	if err != nil {
		return err
	}
	if err := altered[0].Err; err != nil {
		return err
	}
	err = until(ctx, func() (bool, error) {
		described, err := admin.DescribeTopicConfigs(ctx, topics[1])
		if err != nil {
			return false, err
		}
		return slices.ContainsFunc(described[0].Configs, func(config kadm.Config) bool {
			return config.Key == "retention.ms" && config.MaybeValue() == value
		}), nil
	})
	_, brokerErr := admin.DescribeBrokerConfigs(ctx, 1)
	return errors.Join(err, brokerErr)
}

func acls(ctx context.Context) error {
	every := kadm.NewACLs().AnyResource().ResourcePatternType(kadm.ACLPatternAny).Operations(kadm.OpAny).Allow().Deny().AllowHosts().DenyHosts()
	described, err := admin.DescribeACLs(ctx, every)
	if err != nil {
		return err
	}
	for _, answer := range described {
		if answer.Err != nil && !errors.Is(answer.Err, kerr.SecurityDisabled) {
			return answer.Err
		}
	}
	return nil
}

func remove(ctx context.Context) error {
	cut := kadm.Offsets{}
	cut.AddOffset(topics[1], 0, 100, -1)
	if _, err := admin.DeleteRecords(ctx, cut); err != nil {
		return err
	}
	if _, err := admin.DeleteTopics(ctx, topics...); err != nil {
		return err
	}
	return until(ctx, func() (bool, error) {
		listed, err := admin.ListTopics(ctx)
		return !listed.Has(topics[0]) && !listed.Has(topics[1]) && !listed.Has(topics[2]), err
	})
}

func main() {
	try([]step{
		{"compacted", readCompacted},
		{"make_topics", makeTopics}, {"list_everything", listEverything}, {"describe", describe}, {"all_codecs", allCodecs},
		{"regular_expression", regularExpression}, {"rebalance", rebalance}, {"group_offsets", groupOffsets},
		{"offsets", offsets}, {"configs", configs}, {"acls", acls}, {"delete", remove},
	})
}
