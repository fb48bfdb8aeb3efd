// Writes records with Sarama's default acks and retries, as JavaWriter does. Arguments: brokers, topic.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"

	"github.com/Shopify/sarama"
)

func main() {
	config := sarama.NewConfig()
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Return.Successes = true
	producer, err := sarama.NewAsyncProducer(strings.Split(os.Args[1], ","), config)
	if err != nil {
		panic(err)
	}
	go func() {
		for {
			select {
			case record := <-producer.Successes():
				fmt.Println("acknowledged", record.Value)
			case failure := <-producer.Errors():
				fmt.Println("failed", failure.Msg.Value)
			}
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var partition int32
		var value string
		if _, err := fmt.Sscan(lines.Text(), &partition, &value); err != nil {
			panic(err)
		}
		producer.Input() <- &sarama.ProducerMessage{Topic: os.Args[2], Partition: partition, Value: sarama.StringEncoder(value)}
	}
}
