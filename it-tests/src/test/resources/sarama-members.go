// Two members of a group, as GroupMembers has them. Arguments: brokers, topic, group.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

type member struct{ assigned func() }

func (m member) Setup(sarama.ConsumerGroupSession) error {
	m.assigned()
	return nil
}

func (member) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Printf("read %s\n", message.Value)
		session.MarkMessage(message, "")
	}
	return nil
}

// sarama leaves it to the program to go on. These are the codes with which Kafka's brokers make it try again.
func judge(err error) {
	if code, ofBroker := err.(sarama.KError); ofBroker {
		switch code {
		case sarama.ErrNotCoordinatorForConsumer, sarama.ErrConsumerCoordinatorNotAvailable, sarama.ErrOffsetsLoadInProgress,
			sarama.ErrRebalanceInProgress, sarama.ErrNotLeaderForPartition, sarama.ErrLeaderNotAvailable:
		default:
			fmt.Println("FATAL", err)
			os.Exit(1)
		}
	}
	if err != nil {
		fmt.Println("trying again:", err)
		time.Sleep(time.Second)
	}
}

// Each attempt has a new client: sarama 1.22 never looks for another coordinator while the former one refuses connections.
func consume(until context.Context, handler member) {
	for until.Err() == nil {
		judge(attempt(until, handler))
	}
}

func attempt(until context.Context, handler member) error {
	config := sarama.NewConfig()
	config.Version = sarama.V2_0_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Group.Heartbeat.Interval = 500 * time.Millisecond
	group, err := sarama.NewConsumerGroup(strings.Split(os.Args[1], ","), os.Args[3], config)
	if err != nil {
		return err
	}
	defer group.Close()
	for err == nil && until.Err() == nil {
		err = group.Consume(until, os.Args[2:3], handler)
	}
	return err
}

func main() {
	go consume(context.Background(), member{func() { fmt.Println("assigned: steady") }})
	for {
		visit, leave := context.WithCancel(context.Background())
		consume(visit, member{func() { time.AfterFunc(time.Second, leave) }})
		time.Sleep(time.Second)
	}
}
