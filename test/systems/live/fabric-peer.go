// A peer of Hyperledger Fabric's gossip, without certificates. It prints the changes of other peers,
// such as "4002 joined", and the number of each new block, such as "1 added".
//
// Arguments: its port, and the port of the bootstrap peer. SIGUSR1 lets it add and send block 1.
package main

import (
	"fmt"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/golang/protobuf/proto"
	cb "github.com/hyperledger/fabric-protos-go/common"
	pb "github.com/hyperledger/fabric-protos-go/gossip"
	"github.com/hyperledger/fabric/common/metrics/disabled"
	"github.com/hyperledger/fabric/gossip/api"
	"github.com/hyperledger/fabric/gossip/common"
	"github.com/hyperledger/fabric/gossip/gossip"
	"github.com/hyperledger/fabric/gossip/metrics"
	"google.golang.org/grpc"
)

var channel = common.ChannelID("shop")

func main() {
	port, bootstrap := os.Args[1], os.Args[2]
	endpoint := "127.0.0.1:" + port
	listener, err := net.Listen("tcp", endpoint)
	exitOn(err)
	config, err := gossip.GlobalConfig(endpoint, nil, "127.0.0.1:"+bootstrap)
	exitOn(err)
	config.ExternalEndpoint = endpoint
	server := grpc.NewServer()
	dialOptions := func() []grpc.DialOption {
		return []grpc.DialOption{grpc.WithInsecure(), grpc.WithBlock()}
	}
	node := gossip.New(config, server, trust{}, trust{}, api.PeerIdentityType(port), dialOptions,
		metrics.NewGossipMetrics(&disabled.Provider{}), trust{})
	go server.Serve(listener)
	node.JoinChan(trust{}, channel)
	node.UpdateLedgerHeight(1, channel)

	blocks, _ := node.Accept(func(message interface{}) bool {
		return message.(*pb.GossipMessage).GetDataMsg() != nil
	}, false)
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGUSR1)
	isAlive := map[string]bool{}
	for {
		select {
		case block := <-blocks:
			fmt.Println(block.GetDataMsg().Payload.SeqNum, "added")
		case <-signals:
			sendBlock(node)
		case <-time.After(50 * time.Millisecond):
			printChanges(node, isAlive)
		}
	}
}

func sendBlock(node *gossip.Node) {
	data, err := proto.Marshal(&cb.Block{Header: &cb.BlockHeader{Number: 1}})
	exitOn(err)
	payload := &pb.Payload{SeqNum: 1, Data: data}
	fmt.Println(payload.SeqNum, "added")
	node.Gossip(&pb.GossipMessage{
		Tag:     pb.GossipMessage_CHAN_AND_ORG,
		Channel: channel,
		Content: &pb.GossipMessage_DataMsg{DataMsg: &pb.DataMessage{Payload: payload}},
	})
}

func printChanges(node *gossip.Node, isAlive map[string]bool) {
	now := map[string]bool{}
	for _, peer := range node.Peers() {
		port := strings.TrimPrefix(peer.Endpoint, "127.0.0.1:")
		now[port] = true
		if wasAlive, isKnown := isAlive[port]; !isKnown {
			fmt.Println(port, "joined")
		} else if !wasAlive {
			fmt.Println(port, "rejoined")
		}
		isAlive[port] = true
	}
	for port, wasAlive := range isAlive {
		if wasAlive && !now[port] {
			fmt.Println(port, "failed")
			isAlive[port] = false
		}
	}
}

func exitOn(err error) {
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// trust accepts every identity and signature. All peers belong to one organization.
type trust struct{}

func (trust) OrgByPeerIdentity(api.PeerIdentityType) api.OrgIdentityType {
	return api.OrgIdentityType("shop")
}
func (trust) GetPKIidOfCert(identity api.PeerIdentityType) common.PKIidType {
	return common.PKIidType(identity)
}
func (trust) VerifyBlock(common.ChannelID, uint64, *cb.Block) error { return nil }
func (trust) Sign([]byte) ([]byte, error)                           { return []byte("signed"), nil }
func (trust) Verify(api.PeerIdentityType, []byte, []byte) error     { return nil }
func (trust) ValidateIdentity(api.PeerIdentityType) error           { return nil }
func (trust) Expiration(api.PeerIdentityType) (time.Time, error)    { return time.Time{}, nil }
func (trust) IsAnchorPeer(string) bool                              { return false }
func (trust) SequenceNumber() uint64                                { return 1 }
func (trust) Members() []api.OrgIdentityType {
	return []api.OrgIdentityType{api.OrgIdentityType("shop")}
}
func (trust) AnchorPeersOf(api.OrgIdentityType) []api.AnchorPeer { return nil }
func (trust) VerifyByChannel(common.ChannelID, api.PeerIdentityType, []byte, []byte) error {
	return nil
}
