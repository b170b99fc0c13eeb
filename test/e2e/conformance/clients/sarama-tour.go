// Typical operations with sarama, the Go client used by kafka_exporter, kafkactl, Telegraf and many others.
package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

var admin sarama.ClusterAdmin

// settings uses sarama's default protocol versions, as most programs do.
func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	return config
}

func newest() *sarama.Config {
	config := settings()
	config.Version = sarama.MaxVersion
	return config
}

func makeTopics(context.Context) error {
	made, err := sarama.NewClusterAdmin([]string{bootstrap}, newest())
	if err != nil {
		return err
	}
	admin = made
	retention := "86400000"
	for _, topic := range topics {
		detail := &sarama.TopicDetail{NumPartitions: 2, ReplicationFactor: 1, ConfigEntries: map[string]*string{"retention.ms": &retention}}
		if err := admin.CreateTopic(topic, detail, false); err != nil {
			return err
		}
	}
	return admin.CreatePartitions(topics[0], 4, nil, false)
}

func listEverything(ctx context.Context) error {
	return until(ctx, func() (bool, error) {
		listed, err := admin.ListTopics()
		return listed[topics[0]].NumPartitions == 4 && listed[topics[1]].NumPartitions == 2 && listed[topics[2]].NumPartitions == 2, err
	})
}

func describe(context.Context) error {
	brokers, controller, err := admin.DescribeCluster()
	if err != nil {
		return err
	}
	if err := errors.Join(expect(len(brokers), 1), expect(controller, brokers[0].ID())); err != nil {
		return err
	}
	directories, err := admin.DescribeLogDirs([]int32{brokers[0].ID()})
	if err != nil {
		return err
	}
	return expect(len(directories[brokers[0].ID()]), 1)
}

func send(config *sarama.Config, messages ...*sarama.ProducerMessage) error {
	producer, err := sarama.NewSyncProducer([]string{bootstrap}, config)
	if err != nil {
		return err
	}
	return errors.Join(producer.SendMessages(messages), producer.Close())
}

func read(ctx context.Context, config *sarama.Config, topic string, count int) ([]*sarama.ConsumerMessage, error) {
	consumer, err := sarama.NewConsumer([]string{bootstrap}, config)
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	if err != nil {
		return nil, err
	}
	defer partition.Close()
	return take(ctx, partition.Messages(), count)
}

func take(ctx context.Context, from <-chan *sarama.ConsumerMessage, count int) ([]*sarama.ConsumerMessage, error) {
	var messages []*sarama.ConsumerMessage
	for len(messages) < count {
		select {
		case message := <-from:
			messages = append(messages, message)
		case <-ctx.Done():
			return nil, fmt.Errorf("%d of %d records: %w", len(messages), count, ctx.Err())
		}
	}
	return messages, nil
}

func readCompacted(ctx context.Context) error {
	config := settings()
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.MaxWaitTime = 50 * time.Millisecond
	consumer, err := sarama.NewConsumer([]string{bootstrap}, config)
	if err != nil {
		return err
	}
	defer consumer.Close()
	ctx, end := context.WithCancel(ctx)
	defer end()
	for _, topic := range compacted {
		partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
		if err != nil {
			return err
		}
		defer partition.AsyncClose()
		go func() {
			for message := range partition.Messages() {
				if printRecord(topic, message.Offset, message.Key) {
					end()
				}
			}
		}()
	}
	<-ctx.Done()
	return expect(ctx.Err(), context.Canceled)
}

func allCodecs(ctx context.Context) error {
	codecs := []sarama.CompressionCodec{sarama.CompressionNone, sarama.CompressionGZIP, sarama.CompressionSnappy, sarama.CompressionLZ4, sarama.CompressionZSTD}
	for number, codec := range codecs {
		config := settings()
		config.Producer.Compression = codec
		var batch []*sarama.ProducerMessage
		for i := range 100 {
			text := strings.Repeat(fmt.Sprintf("%d %d ", number, i), 10)
			batch = append(batch, &sarama.ProducerMessage{Topic: topics[1], Value: sarama.StringEncoder(text), Headers: []sarama.RecordHeader{{Key: []byte("codec")}}})
		}
		if err := send(config, batch...); err != nil {
			return err
		}
	}
	for _, config := range []*sarama.Config{settings(), newest()} {
		messages, err := read(ctx, config, topics[1], 500)
		if err != nil {
			return err
		}
		for i, message := range messages {
			if err := expect(string(message.Value), strings.Repeat(fmt.Sprintf("%d %d ", i/100, i%100), 10)); err != nil {
				return err
			}
		}
		if err := expect(string(messages[499].Headers[0].Key), "codec"); err != nil {
			return err
		}
	}
	return nil
}

func transactions(ctx context.Context) error {
	config := newest()
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Transaction.ID = prefix + "-transactions"
	config.Net.MaxOpenRequests = 1
	producer, err := sarama.NewSyncProducer([]string{bootstrap}, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	for _, one := range []struct {
		text string
		end  func() error
	}{{"aborted", producer.AbortTxn}, {"committed", producer.CommitTxn}} {
		if err := producer.BeginTxn(); err != nil {
			return err
		}
		if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topics[2], Value: sarama.StringEncoder(one.text)}); err != nil {
			return err
		}
		if err := one.end(); err != nil {
			return err
		}
	}
	committed := newest()
	committed.Consumer.IsolationLevel = sarama.ReadCommitted
	messages, err := read(ctx, committed, topics[2], 1)
	if err != nil {
		return err
	}
	return expect(string(messages[0].Value), "committed")
}

// member sends the records that it reads to a channel, and marks them as consumed.
type member struct {
	group    sarama.ConsumerGroup
	messages chan *sarama.ConsumerMessage
}

func (m *member) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (m *member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (m *member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		m.messages <- message
		session.MarkMessage(message, "")
	}
	return nil
}

func join(ctx context.Context, config *sarama.Config) (*member, error) {
	joined, err := sarama.NewConsumerGroup([]string{bootstrap}, group, config)
	if err != nil {
		return nil, err
	}
	made := &member{joined, make(chan *sarama.ConsumerMessage, 100)}
	go func() {
		for ctx.Err() == nil && !errors.Is(joined.Consume(ctx, topics[:1], made), sarama.ErrClosedConsumerGroup) {
		}
	}()
	return made, nil
}

// shares is how many partitions each member of the group has.
func shares() (map[int]int, error) {
	described, err := admin.DescribeConsumerGroups([]string{group})
	if err != nil {
		return nil, err
	}
	counts := map[int]int{}
	for _, one := range described[0].Members {
		assignment, err := one.GetMemberAssignment()
		if err == nil && assignment != nil && described[0].State == "Stable" {
			counts[len(assignment.Topics[topics[0]])]++
		}
	}
	return counts, nil
}

func rebalance(ctx context.Context) error {
	members := []*member{}
	for i, config := range []*sarama.Config{settings(), newest()} {
		joined, err := join(ctx, config)
		if err != nil {
			return err
		}
		members = append(members, joined)
		err = until(ctx, func() (bool, error) {
			counts, err := shares()
			return counts[4/(i+1)] == i+1, err
		})
		if err != nil {
			return err
		}
	}
	var batch []*sarama.ProducerMessage
	for i := range 80 {
		batch = append(batch, &sarama.ProducerMessage{Topic: topics[0], Partition: int32(i % 4), Value: sarama.StringEncoder("y")})
	}
	if err := send(settings(), batch...); err != nil {
		return err
	}
	for _, one := range members {
		if _, err := take(ctx, one.messages, 40); err != nil {
			return err
		}
	}
	return errors.Join(members[0].group.Close(), members[1].group.Close())
}

func committed() (total int64, err error) {
	answer, err := admin.ListConsumerGroupOffsets(group, map[string][]int32{topics[0]: {0, 1, 2, 3}})
	if err != nil {
		return 0, err
	}
	for _, block := range answer.Blocks[topics[0]] {
		total += block.Offset
	}
	return total, nil
}

func setBack() error {
	client, err := sarama.NewClient([]string{bootstrap}, settings())
	if err != nil {
		return err
	}
	defer client.Close()
	offsets, err := sarama.NewOffsetManagerFromClient(group, client)
	if err != nil {
		return err
	}
	defer offsets.Close()
	for partition := range int32(4) {
		managed, err := offsets.ManagePartition(topics[0], partition)
		if err != nil {
			return err
		}
		managed.ResetOffset(5, "")
		defer managed.AsyncClose()
	}
	offsets.Commit()
	return nil
}

func groupOffsets(context.Context) error {
	listed, err := admin.ListConsumerGroups()
	if err != nil {
		return err
	}
	if _, ok := listed[group]; !ok {
		return fmt.Errorf("%s is not listed", group)
	}
	before, err := committed()
	if err != nil {
		return err
	}
	if err := errors.Join(expect(before, 80), setBack()); err != nil {
		return err
	}
	after, err := committed()
	return errors.Join(err, expect(after, 20), admin.DeleteConsumerGroupOffset(group, topics[0], 0), admin.DeleteConsumerGroup(group))
}

func offsets(context.Context) error {
	client, err := sarama.NewClient([]string{bootstrap}, settings())
	if err != nil {
		return err
	}
	defer client.Close()
	end, err := client.GetOffset(topics[1], 0, sarama.OffsetNewest)
	if err != nil {
		return err
	}
	first, err := client.GetOffset(topics[1], 0, 1)
	return errors.Join(err, expect(end, 500), expect(first, 0))
}

func configs(ctx context.Context) error {
	value := "5000000"
	change := map[string]sarama.IncrementalAlterConfigsEntry{"retention.ms": {Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &value}}
	if err := admin.IncrementalAlterConfig(sarama.TopicResource, topics[1], change, false); err != nil {
		return err
	}
	return until(ctx, func() (bool, error) {
		described, err := admin.DescribeConfig(sarama.ConfigResource{Type: sarama.TopicResource, Name: topics[1], ConfigNames: []string{"retention.ms"}})
		return len(described) == 1 && described[0].Value == value, err
	})
}

func quotas(ctx context.Context) error {
	client := []sarama.QuotaEntityComponent{{EntityType: sarama.QuotaEntityClientID, MatchType: sarama.QuotaMatchExact, Name: prefix}}
	rate := sarama.ClientQuotasOp{Key: "producer_byte_rate", Value: 1048576}
	if err := admin.AlterClientQuotas(client, rate, false); err != nil {
		return err
	}
	filter := []sarama.QuotaFilterComponent{{EntityType: sarama.QuotaEntityClientID, MatchType: sarama.QuotaMatchExact, Match: prefix}}
	return until(ctx, func() (bool, error) {
		described, err := admin.DescribeClientQuotas(filter, true)
		return len(described) == 1 && described[0].Values["producer_byte_rate"] == 1048576, err
	})
}

func remove(ctx context.Context) error {
	if err := admin.DeleteRecords(topics[1], map[int32]int64{0: 100}); err != nil {
		return err
	}
	for _, topic := range topics {
		if err := admin.DeleteTopic(topic); err != nil {
			return err
		}
	}
	return until(ctx, func() (bool, error) {
		listed, err := admin.ListTopics()
		_, ok := listed[topics[0]]
		return !ok, err
	})
}

func main() {
	try([]step{
		{"compacted", readCompacted},
		{"make_topics", makeTopics}, {"list_everything", listEverything}, {"describe", describe}, {"all_codecs", allCodecs},
		{"transactions", transactions}, {"rebalance", rebalance}, {"group_offsets", groupOffsets}, {"offsets", offsets},
		{"configs", configs}, {"quotas", quotas}, {"delete", remove},
	})
}
