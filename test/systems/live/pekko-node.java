import com.typesafe.config.ConfigFactory;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachableMember;
import org.apache.pekko.cluster.ClusterEvent.UnreachableMember;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * A node of an Apache Pekko cluster. It prints each change of a member, such as "4001 up".
 *
 * Arguments: its port, and the port of the first node. SIGTERM lets it leave.
 */
class PekkoNode {
  public static void main(String[] ports) {
    var options = Map.of(
        "pekko.actor.provider", "cluster",
        "pekko.remote.artery.canonical.hostname", "127.0.0.1",
        "pekko.remote.artery.canonical.port", ports[0],
        "pekko.cluster.seed-nodes.0", "pekko://shop@127.0.0.1:" + ports[1],
        "pekko.cluster.downing-provider-class",
        "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider",
        "pekko.cluster.split-brain-resolver.active-strategy", "keep-majority",
        "pekko.cluster.split-brain-resolver.stable-after", "5s",
        // On a busy machine, a node can be silent for longer than the usual 3 s.
        "pekko.cluster.failure-detector.acceptable-heartbeat-pause", "15s");
    var config = ConfigFactory.parseMap(options).withFallback(ConfigFactory.load());
    ActorSystem.create(Behaviors.setup(PekkoNode::printEvents), "shop", config);
  }

  private static Behavior<ClusterDomainEvent> printEvents(ActorContext<ClusterDomainEvent> context) {
    var events = Subscribe.create(context.getSelf(), ClusterDomainEvent.class);
    Cluster.get(context.getSystem()).subscriptions().tell(events);
    return Behaviors.receive(ClusterDomainEvent.class)
        .onMessage(MemberEvent.class, event -> print(event.member().status(), event.member()))
        .onMessage(UnreachableMember.class, event -> print("Unreachable", event.member()))
        .onMessage(ReachableMember.class, event -> print("Reachable", event.member()))
        .onAnyMessage(event -> Behaviors.same())
        .build();
  }

  private static Behavior<ClusterDomainEvent> print(Object event, Member member) {
    System.out.println(member.address().port().get() + " " + event.toString().toLowerCase());
    return Behaviors.same();
  }
}
