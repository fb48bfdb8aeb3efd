package io.regent.it.cost;

import com.google.common.collect.Lists;
import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;
import org.apache.kafka.common.utils.Utils;

/** The workloads of new connections, SCRAM credentials and ACLs. */
final class SecurityWorkloads {
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_256;
    private static final int USUAL_ACLS = 1_000;
    private static final int ACLS_OF_A_RESOURCE = 5;

    private SecurityWorkloads() {}

    @FunctionalInterface
    private interface Login {
        void on(Connection connection) throws Exception;
    }

    static List<Workload> all(Options options) {
        List<Workload> workloads = new ArrayList<>(List.of(
                new Workload("connect", broker -> connecting(broker, SecurityProtocol.PLAINTEXT, _ -> {})),
                new Workload("connect-tls", broker -> connecting(broker, SecurityProtocol.SSL, _ -> {})),
                new Workload(
                        "connect-plain-login",
                        broker -> connecting(broker, SecurityProtocol.SASL_PLAINTEXT, Listeners::logIn)),
                new Workload("connect-tls-scram", broker -> {
                    broker.connect().call(credentials(List.of(Listeners.USER), "salt"));
                    Operation login = connecting(broker, SecurityProtocol.SASL_SSL, SecurityWorkloads::logInByScram);
                    Broker.await("the new credential is in force", () -> {
                        login.run();
                        return true;
                    });
                    return login;
                }),
                new Workload("alter-credential", broker -> {
                    Connection connection = broker.connect();
                    return Operation.inTurn(
                            connection.repeating(credentials(List.of("user"), "one salt")),
                            connection.repeating(credentials(List.of("user"), "another salt")));
                }),
                new Workload(
                        "describe-credential",
                        broker -> describeCredentials(broker, List.of(new UserName().setName("user-0")))),
                new Workload("describe-all-credentials", broker -> describeCredentials(broker, null))));
        if (options.secured()) {
            workloads.addAll(List.of(
                    new Workload("describe-all-acls", broker -> broker.connect().repeating(allAcls())),
                    new Workload(
                            "describe-acls-of-topic",
                            broker -> broker.connect()
                                    .repeating(allAcls()
                                            .setResourceTypeFilter(ResourceType.TOPIC.code())
                                            .setPatternTypeFilter(PatternType.LITERAL.code())
                                            .setResourceNameFilter("shared-topic-0"))),
                    new Workload("create-and-delete-acl", SecurityWorkloads::createAndDeleteAcl)));
        }
        return workloads;
    }

    /** Does what a client does before its first real request. */
    private static Operation connecting(Broker broker, SecurityProtocol protocol, Login login) {
        return () -> {
            try (Connection connection = broker.listeners().connect(protocol)) {
                connection.call(ClusterWorkloads.API_VERSIONS);
                login.on(connection);
                connection.call(new MetadataRequestData().setTopics(List.of()));
            }
        };
    }

    private static void logInByScram(Connection connection) throws Exception {
        connection.call(new SaslHandshakeRequestData().setMechanism(SCRAM.mechanismName()));
        SaslClient client = new ScramSaslClient(SCRAM, callbacks -> {
            for (Callback callback : callbacks) {
                if (callback instanceof NameCallback name) {
                    name.setName(Listeners.USER);
                } else if (callback instanceof PasswordCallback password) {
                    password.setPassword(Listeners.USER.toCharArray());
                }
            }
        });
        byte[] token = client.evaluateChallenge(new byte[0]);
        while (!client.isComplete()) {
            token = client.evaluateChallenge(connection
                    .call(new SaslAuthenticateRequestData().setAuthBytes(token), SaslAuthenticateResponseData.class)
                    .authBytes());
        }
    }

    /** All these users get the password of {@link Listeners#USER}. */
    private static ApiMessage credentials(List<String> users, String salt) throws Exception {
        byte[] salted =
                new ScramFormatter(SCRAM).saltedPassword(Listeners.USER, Utils.utf8(salt), SCRAM.minIterations());
        return new AlterUserScramCredentialsRequestData()
                .setUpsertions(users.stream()
                        .map(user -> new ScramCredentialUpsertion()
                                .setName(user)
                                .setMechanism(SCRAM.type())
                                .setIterations(SCRAM.minIterations())
                                .setSalt(Utils.utf8(salt))
                                .setSaltedPassword(salted))
                        .toList());
    }

    /** @param users null for all */
    private static Operation describeCredentials(Broker broker, List<UserName> users) throws Exception {
        Connection connection = broker.connect();
        connection.call(credentials(Broker.numbered("user-", broker.scaled(100)), "salt"));
        ApiMessage request = new DescribeUserScramCredentialsRequestData().setUsers(users);
        connection.callUntilAccepted(request, DescribeUserScramCredentialsResponseData.class);
        return connection.repeating(request);
    }

    /** Gives {@link Listeners#USER} all rights, and other users many rights on topics and on prefixes of topics. */
    static void createAcls(Broker broker) throws IOException {
        List<AclCreation> acls = new ArrayList<>();
        for (int number = 0; number < broker.scaled(USUAL_ACLS); number++) {
            int resource = number / ACLS_OF_A_RESOURCE;
            PatternType pattern = resource % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED;
            acls.add(acl(ResourceType.TOPIC, "shared-topic-" + resource / 2, "user-" + number)
                    .setResourcePatternType(pattern.code()));
        }
        acls.add(acl(ResourceType.CLUSTER, Resource.CLUSTER_NAME, Listeners.USER));
        Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                .forEach(type -> acls.add(acl(type, "*", Listeners.USER)));
        try (Connection superUser = broker.listeners().connect(SecurityProtocol.PLAINTEXT)) {
            for (List<AclCreation> part : Lists.partition(acls, USUAL_ACLS)) {
                superUser.call(new CreateAclsRequestData().setCreations(part));
            }
            Broker.await(
                    "all ACLs are in force",
                    () -> acls.size()
                            == superUser.call(allAcls(), DescribeAclsResponseData.class).resources().stream()
                                    .mapToInt(resource -> resource.acls().size())
                                    .sum());
        }
    }

    private static AclCreation acl(ResourceType type, String name, String user) {
        return new AclCreation()
                .setResourceType(type.code())
                .setResourceName(name)
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:" + user)
                .setHost("*")
                .setOperation(AclOperation.ALL.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
    }

    private static DescribeAclsRequestData allAcls() {
        return new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data();
    }

    private static Operation createAndDeleteAcl(Broker broker) throws IOException {
        Connection connection = broker.connect();
        AclCreation acl = acl(ResourceType.TOPIC, "guarded", "guest");
        Operation create = connection.repeating(new CreateAclsRequestData().setCreations(List.of(acl)));
        Operation delete = connection.repeating(new DeleteAclsRequestData()
                .setFilters(List.of(new DeleteAclsFilter()
                        .setResourceTypeFilter(acl.resourceType())
                        .setResourceNameFilter(acl.resourceName())
                        .setPatternTypeFilter(acl.resourcePatternType())
                        .setPrincipalFilter(acl.principal())
                        .setHostFilter(acl.host())
                        .setOperation(acl.operation())
                        .setPermissionType(acl.permissionType()))));
        return () -> {
            create.run();
            delete.run();
        };
    }
}
