import java.io.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.assignor.*;
import org.apache.kafka.coordinator.group.modern.*;

/** Runs Kafka's share group assignor on the groups of drawn-shares.ts, one per line, and prints the assignments. */
public class ShareAssignor {
    public static void main(String[] args) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null; ) System.out.println(response(line.split(" ")));
    }

    static Map<Uuid, Set<Integer>> partitions(String text) {
        Map<Uuid, Set<Integer>> partitions = new HashMap<>();
        if (!text.isEmpty()) for (String topic : text.split(";")) {
            String[] parts = topic.split("=", -1);
            Set<Integer> numbers = new HashSet<>();
            if (!parts[1].isEmpty()) for (String number : parts[1].split(",")) numbers.add(Integer.valueOf(number));
            partitions.put(Uuid.fromString(parts[0]), numbers);
        }
        return partitions;
    }

    static String response(String[] words) {
        Map<Uuid, Set<Integer>> assignable = partitions(words[1]);
        Map<String, MemberSubscriptionAndAssignmentImpl> members = new LinkedHashMap<>();
        Set<Uuid> subscribed = new HashSet<>();
        for (String word : Arrays.copyOfRange(words, 2, words.length)) {
            String[] parts = word.split("/", -1);
            Set<Uuid> topics = new LinkedHashSet<>();
            if (!parts[1].isEmpty()) for (String id : parts[1].split(",")) topics.add(Uuid.fromString(id));
            subscribed.addAll(topics);
            members.put(parts[0], new MemberSubscriptionAndAssignmentImpl(Optional.empty(), Optional.empty(), topics, new Assignment(partitions(parts[2]))));
        }
        SubscribedTopicDescriber describer = new SubscribedTopicDescriber() {
            public int numPartitions(Uuid id) { return assignable.containsKey(id) ? 50 : -1; }
            public Set<String> racksForPartition(Uuid id, int partition) { return Set.of(); }
        };
        SubscriptionType type = words[0].equals("true") ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS;
        GroupSpec spec = new GroupSpecImpl(members, type, Map.of(), Optional.of(assignable));
        Map<String, MemberAssignment> targets = new SimpleAssignor().assign(spec, describer).members();
        return new TreeSet<>(members.keySet()).stream().map(name -> {
            MemberAssignment target = targets.get(name);
            // Use the order that the coordinator has after replaying its own record.
            Map<Uuid, Set<Integer>> read = new HashMap<>();
            if (target != null) target.partitions().forEach(read::put);
            return name + "/" + (read.entrySet().stream()
                // Kafka keeps topics that no member subscribes to any more, and filters them out of its responses.
                .filter(entry -> !entry.getValue().isEmpty() && subscribed.contains(entry.getKey()))
                .map(entry -> entry.getKey() + "=" + entry.getValue().stream().sorted().map(String::valueOf).collect(Collectors.joining(",")))
                .collect(Collectors.joining(";")));
        }).collect(Collectors.joining(" "));
    }
}
