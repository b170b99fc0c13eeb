// Typical operations with segmentio's kafka-go, which uses fixed versions of some APIs.
package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

var client = &kafka.Client{Addr: kafka.TCP(bootstrap), Timeout: patience}

func firstOf(failures map[string]error) error {
	for name, err := range failures {
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func makeTopics(ctx context.Context) error {
	var wanted []kafka.TopicConfig
	for _, topic := range topics {
		wanted = append(wanted, kafka.TopicConfig{Topic: topic, NumPartitions: 2, ReplicationFactor: 1, ConfigEntries: []kafka.ConfigEntry{{ConfigName: "retention.ms", ConfigValue: "86400000"}}})
	}
	created, err := client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: wanted})
	if err != nil {
		return err
	}
	if err := firstOf(created.Errors); err != nil {
		return err
	}
	widened, err := client.CreatePartitions(ctx, &kafka.CreatePartitionsRequest{Topics: []kafka.TopicPartitionsConfig{{Name: topics[0], Count: 4}}})
	if err != nil {
		return err
	}
	return firstOf(widened.Errors)
}

func partitionsOf(ctx context.Context) (map[string]int, error) {
	answer, err := client.Metadata(ctx, &kafka.MetadataRequest{})
	if err != nil {
		return nil, err
	}
	counts := map[string]int{}
	for _, topic := range answer.Topics {
		counts[topic.Name] = len(topic.Partitions)
	}
	return counts, nil
}

func listEverything(ctx context.Context) error {
	return until(ctx, func() (bool, error) {
		counts, err := partitionsOf(ctx)
		return counts[topics[0]] == 4 && counts[topics[1]] == 2 && counts[topics[2]] == 2, err
	})
}

// The library's older API, in which the caller holds the connection.
func byConnection(ctx context.Context) error {
	connection, err := kafka.DialLeader(ctx, "tcp", bootstrap, topics[2], 0)
	if err != nil {
		return err
	}
	defer connection.Close()
	if err := connection.SetDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	brokers, err := connection.Brokers()
	if err != nil {
		return err
	}
	if _, err := connection.WriteMessages(kafka.Message{Value: []byte("one")}, kafka.Message{Value: []byte("two")}); err != nil {
		return err
	}
	first, last, err := connection.ReadOffsets()
	if err != nil {
		return err
	}
	batch := connection.ReadBatch(1, 1e6)
	message, err := batch.ReadMessage()
	return errors.Join(err, batch.Close(), expect(len(brokers), 1), expect(first, 0), expect(last, 2), expect(string(message.Value), "one"))
}

func readCompacted(ctx context.Context) error {
	ended := make(chan error, len(compacted))
	for _, topic := range compacted {
		reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{bootstrap}, Topic: topic, MaxWait: 200 * time.Millisecond, IsolationLevel: kafka.ReadCommitted})
		go func() {
			defer reader.Close()
			for {
				message, err := reader.ReadMessage(ctx)
				if err != nil || printRecord(topic, message.Offset, message.Key) {
					ended <- err
					return
				}
			}
		}()
	}
	return <-ended
}

func allCodecs(ctx context.Context) error {
	for number, codec := range []kafka.Compression{0, kafka.Gzip, kafka.Snappy, kafka.Lz4, kafka.Zstd} {
		writer := &kafka.Writer{Addr: kafka.TCP(bootstrap), Topic: topics[1], Compression: codec, BatchTimeout: 20 * time.Millisecond, RequiredAcks: kafka.RequireAll}
		writer.Balancer = kafka.BalancerFunc(func(kafka.Message, ...int) int { return 0 })
		var batch []kafka.Message
		for i := range 100 {
			text := strings.Repeat(fmt.Sprintf("%d %d ", number, i), 10)
			batch = append(batch, kafka.Message{Value: []byte(text), Headers: []kafka.Header{{Key: "codec"}}})
		}
		if err := errors.Join(writer.WriteMessages(ctx, batch...), writer.Close()); err != nil {
			return err
		}
	}
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{bootstrap}, Topic: topics[1], MaxWait: 200 * time.Millisecond})
	defer reader.Close()
	for i := range 500 {
		message, err := reader.ReadMessage(ctx)
		if err != nil {
			return fmt.Errorf("%d of 500 records: %w", i, err)
		}
		if err := errors.Join(expect(string(message.Value), strings.Repeat(fmt.Sprintf("%d %d ", i/100, i%100), 10)), expect(len(message.Headers), 1)); err != nil {
			return err
		}
	}
	return nil
}

// The topic does not exist before its first record.
func writeToNewTopic(ctx context.Context) error {
	topic := prefix + "-new"
	writer := &kafka.Writer{Addr: kafka.TCP(bootstrap), Topic: topic, AllowAutoTopicCreation: true, Balancer: &kafka.Hash{}, BatchTimeout: 20 * time.Millisecond}
	defer writer.Close()
	err := until(ctx, func() (bool, error) {
		err := writer.WriteMessages(ctx, kafka.Message{Key: []byte("k"), Value: []byte("v")})
		if errors.Is(err, kafka.UnknownTopicOrPartition) || errors.Is(err, kafka.LeaderNotAvailable) {
			return false, nil
		}
		return err == nil, err
	})
	if err != nil {
		return err
	}
	deleted, err := client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: []string{topic}})
	if err != nil {
		return err
	}
	return firstOf(deleted.Errors)
}

func member() *kafka.Reader {
	return kafka.NewReader(kafka.ReaderConfig{
		Brokers: []string{bootstrap}, GroupID: group, GroupTopics: topics[:1], StartOffset: kafka.FirstOffset,
		HeartbeatInterval: 200 * time.Millisecond, MaxWait: 200 * time.Millisecond, JoinGroupBackoff: 200 * time.Millisecond,
	})
}

// hasShares reports whether the group is stable and its members have the given partition counts.
func hasShares(ctx context.Context, members, partitions int) (bool, error) {
	described, err := client.DescribeGroups(ctx, &kafka.DescribeGroupsRequest{GroupIDs: []string{group}})
	if err != nil {
		return false, err
	}
	found := described.Groups[0]
	for _, one := range found.Members {
		if assigned := one.MemberAssignments.Topics; len(assigned) != 1 || len(assigned[0].Partitions) != partitions {
			return false, nil
		}
	}
	return found.GroupState == "Stable" && len(found.Members) == members, nil
}

func rebalance(ctx context.Context) error {
	var members []*kafka.Reader
	for i := range 2 {
		members = append(members, member())
		defer members[i].Close()
		if err := until(ctx, func() (bool, error) { return hasShares(ctx, i+1, 4/(i+1)) }); err != nil {
			return err
		}
	}
	writer := &kafka.Writer{Addr: kafka.TCP(bootstrap), Topic: topics[0], Balancer: &kafka.RoundRobin{}, BatchTimeout: 20 * time.Millisecond}
	defer writer.Close()
	if err := writer.WriteMessages(ctx, make([]kafka.Message, 80)...); err != nil {
		return err
	}
	for _, one := range members {
		for i := range 40 {
			message, err := one.FetchMessage(ctx)
			if err != nil {
				return fmt.Errorf("%d of 40 records: %w", i, err)
			}
			if err := one.CommitMessages(ctx, message); err != nil {
				return err
			}
		}
	}
	return nil
}

func groupOffsets(ctx context.Context) error {
	listed, err := client.ListGroups(ctx, &kafka.ListGroupsRequest{})
	if err != nil {
		return err
	}
	isListed := false
	for _, one := range listed.Groups {
		isListed = isListed || one.GroupID == group
	}
	fetched, err := client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: group, Topics: map[string][]int{topics[0]: {0, 1, 2, 3}}})
	if err != nil {
		return err
	}
	total := int64(0)
	for _, partition := range fetched.Topics[topics[0]] {
		total += partition.CommittedOffset
	}
	if err := errors.Join(expect(isListed, true), expect(total, 80)); err != nil {
		return err
	}
	deleted, err := client.DeleteGroups(ctx, &kafka.DeleteGroupsRequest{GroupIDs: []string{group}})
	if err != nil {
		return err
	}
	return firstOf(deleted.Errors)
}

func offsets(ctx context.Context) error {
	wanted := []kafka.OffsetRequest{kafka.FirstOffsetOf(0), kafka.LastOffsetOf(0)}
	answer, err := client.ListOffsets(ctx, &kafka.ListOffsetsRequest{Topics: map[string][]kafka.OffsetRequest{topics[1]: wanted}})
	if err != nil {
		return err
	}
	found := answer.Topics[topics[1]][0]
	return errors.Join(found.Error, expect(found.FirstOffset, 0), expect(found.LastOffset, 500))
}

func configs(ctx context.Context) error {
	change := kafka.IncrementalAlterConfigsRequestConfig{Name: "retention.ms", Value: "5000000", ConfigOperation: kafka.ConfigOperationSet}
	altered, err := client.IncrementalAlterConfigs(ctx, &kafka.IncrementalAlterConfigsRequest{
		Resources: []kafka.IncrementalAlterConfigsRequestResource{{ResourceType: kafka.ResourceTypeTopic, ResourceName: topics[1], Configs: []kafka.IncrementalAlterConfigsRequestConfig{change}}},
	})
	if err != nil {
		return err
	}
	if err := altered.Resources[0].Error; err != nil {
		return err
	}
	wanted := kafka.DescribeConfigRequestResource{ResourceType: kafka.ResourceTypeTopic, ResourceName: topics[1], ConfigNames: []string{"retention.ms"}}
	return until(ctx, func() (bool, error) {
		described, err := client.DescribeConfigs(ctx, &kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{wanted}})
		return err == nil && described.Resources[0].ConfigEntries[0].ConfigValue == "5000000", err
	})
}

func remove(ctx context.Context) error {
	deleted, err := client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: topics})
	if err != nil {
		return err
	}
	if err := firstOf(deleted.Errors); err != nil {
		return err
	}
	return until(ctx, func() (bool, error) {
		counts, err := partitionsOf(ctx)
		return counts[topics[0]] == 0, err
	})
}

func main() {
	try([]step{
		{"compacted", readCompacted},
		{"make_topics", makeTopics}, {"list_everything", listEverything}, {"by_connection", byConnection}, {"all_codecs", allCodecs},
		{"write_to_new_topic", writeToNewTopic}, {"rebalance", rebalance}, {"group_offsets", groupOffsets}, {"offsets", offsets}, {"configs", configs}, {"delete", remove},
	})
}
