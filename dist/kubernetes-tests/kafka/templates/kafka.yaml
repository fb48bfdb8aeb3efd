{{- range $role, $port := dict "broker" 9092 "zookeeper" 2181 }}
{{- $isBroker := eq $role "broker" }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $isBroker | ternary "kafka" "kafka-zookeeper" }}}
spec: {selector: {role: {{ $role }}}, ports: [{port: {{ $port }}}]}
---
apiVersion: v1
kind: Service
metadata: {name: kafka-{{ $role }}-headless}
spec: {selector: {role: {{ $role }}}, clusterIP: None, publishNotReadyAddresses: true}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-{{ $role }}}
spec:
  replicas: {{ $isBroker | ternary 3 1 }}
  serviceName: kafka-{{ $role }}-headless
  podManagementPolicy: Parallel
  selector: {matchLabels: {role: {{ $role }}}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}
  template:
    metadata: {labels: {role: {{ $role }}}}
    spec:
      securityContext: {runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001}
      shareProcessNamespace: true
      volumes: [{name: jars, hostPath: {path: {{ quote $.Values.jars }}}}]
      containers:
        - name: {{ $role }}
          image: {{ $.Values.image }}
          volumeMounts: [{name: data, mountPath: /data}, {name: jars, mountPath: /jars, readOnly: true}]
          # Without a request, starting pods of the chart would starve these on a busy node.
          resources: {requests: {cpu: 250m}}
          readinessProbe: {tcpSocket: {port: {{ $port }}}, periodSeconds: 2}
          command: [bash, -ec]
          args:
            - |
              echo $BASHPID >/tmp/pid
              cat >/tmp/log4j.properties <<END
              log4j.rootLogger=WARN,out
              log4j.appender.out=org.apache.log4j.ConsoleAppender
              log4j.appender.out.layout=org.apache.log4j.SimpleLayout
              END
              java=(java -Xmx512m -XX:TieredStopAtLevel=1 -cp '/tmp:/jars/*')
              {{- if $isBroker }}
              host=$HOSTNAME.kafka-broker-headless.{{ $.Release.Namespace }}.svc.cluster.local
              plain='org.apache.kafka.common.security.plain.PlainLoginModule required user_user1="first" user_inter_broker_user="second"'
              cat >/tmp/server.properties <<END
              broker.id=10${HOSTNAME##*-}
              log.dir=/data/data
              zookeeper.connect=kafka-zookeeper:2181
              zookeeper.connection.timeout.ms=120000
              listeners=CLIENT://:9092,INTERNAL://:9094
              advertised.listeners=CLIENT://$host:9092,INTERNAL://$host:9094
              listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT
              inter.broker.listener.name=INTERNAL
              sasl.enabled.mechanisms=PLAIN
              sasl.mechanism.inter.broker.protocol=PLAIN
              listener.name.client.plain.sasl.jaas.config=$plain;
              listener.name.internal.plain.sasl.jaas.config=$plain username="inter_broker_user" password="second";
              END
              exec "${java[@]}" kafka.Kafka /tmp/server.properties
              {{- else }}
              exec "${java[@]}" -Dzookeeper.admin.enableServer=false org.apache.zookeeper.server.ZooKeeperServerMain 2181 /data/data
              {{- end }}
{{- end }}
