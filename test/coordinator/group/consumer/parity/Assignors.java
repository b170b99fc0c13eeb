import java.io.*;
import java.util.*;
import java.util.stream.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.*;
import org.apache.kafka.coordinator.group.assignor.*;
import org.apache.kafka.coordinator.group.modern.*;

/** Runs Kafka's assignors on the groups of drawn-groups.ts, one per line, and prints the assignments. */
public class Assignors {
    public static void main(String[] args) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = lines.readLine()) != null; ) System.out.println(response(line.split(" ")));
    }

    static String response(String[] words) {
        Map<Uuid, Integer> counts = new HashMap<>();
        for (String topic : words[2].split(";")) counts.put(Uuid.fromString(topic.split("=")[0]), Integer.parseInt(topic.split("=")[1]));
        Map<String, MemberSubscriptionAndAssignmentImpl> members = new LinkedHashMap<>();
        Map<Uuid, Map<Integer, String>> owners = new HashMap<>();
        for (String word : Arrays.copyOfRange(words, 3, words.length)) {
            String[] parts = word.split("/", -1);
            Set<Uuid> topics = new HashSet<>();
            if (!parts[2].isEmpty()) for (String id : parts[2].split(",")) topics.add(Uuid.fromString(id));
            Map<Uuid, Set<Integer>> assignment = new HashMap<>();
            if (!parts[3].isEmpty()) for (String topic : parts[3].split(";")) {
                Uuid id = Uuid.fromString(topic.split("=")[0]);
                Set<Integer> numbers = Stream.of(topic.split("=")[1].split(",")).map(Integer::valueOf).collect(Collectors.toCollection(HashSet::new));
                assignment.put(id, numbers);
                for (int number : numbers) owners.computeIfAbsent(id, key -> new HashMap<>()).put(number, parts[0]);
            }
            Optional<String> instance = parts[1].isEmpty() ? Optional.empty() : Optional.of(parts[1]);
            members.put(parts[0], new MemberSubscriptionAndAssignmentImpl(Optional.empty(), instance, topics, new Assignment(assignment)));
        }
        SubscribedTopicDescriber describer = new SubscribedTopicDescriber() {
            public int numPartitions(Uuid id) { return counts.getOrDefault(id, -1); }
            public Set<String> racksForPartition(Uuid id, int partition) { return Set.of(); }
        };
        SubscriptionType type = words[1].equals("true") ? SubscriptionType.HOMOGENEOUS : SubscriptionType.HETEROGENEOUS;
        PartitionAssignor assignor = words[0].equals("range") ? new RangeAssignor() : new UniformAssignor();
        Map<String, MemberAssignment> targets = assignor.assign(new GroupSpecImpl(members, type, owners), describer).members();
        return new TreeSet<>(members.keySet()).stream().map(name -> {
            MemberAssignment target = targets.get(name);
            return name + "/" + (target == null ? "" : target.partitions().entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue().stream().sorted().map(String::valueOf).collect(Collectors.joining(",")))
                .sorted().collect(Collectors.joining(";")));
        }).collect(Collectors.joining(" "));
    }
}
