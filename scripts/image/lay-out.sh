#!/bin/sh
# Lays out the image: sh lay-out.sh USER, as root, with kts on the path. People change the name of the image and keep the
# rest of their compose file, so the folders, scripts and files of the images that they come from are here: Apache's,
# Confluent's, Bitnami's and wurstmeister's.
set -eu
user=$1
here=$(cd "$(dirname "$0")" && pwd)

# What is written to or mounted. A new volume takes over the owner of the folder that it covers. Group 0 may write too:
# some platforms choose the user themselves, and leave it that group.
owned='/var/lib/kts /var/lib/kafka/data /var/lib/zookeeper/data /var/lib/zookeeper/log /bitnami/kafka/data
  /bitnami/kafka/config /kafka /tmp/kraft-combined-logs /tmp/kafka-logs /usr/logs /opt/kafka /etc/kafka/docker
  /etc/kafka/secrets /etc/confluent/docker /mnt/shared/config /home/appuser /docker-entrypoint-initdb.d'
mkdir -p $owned /opt/kafka/logs /opt/kafka/config/kraft /opt/kafka/config/certs /opt/bitnami/scripts/kafka

kts shims /opt/kafka/bin >/dev/null
for script in /opt/kafka/bin/*; do ln -sf "$script" "/usr/bin/${script##*/}"; done
ln -sfn /opt/kafka /opt/bitnami/kafka
# What health checks and start scripts call besides Kafka's scripts; a real one stays.
for name in nc cub; do [ -e "/usr/bin/$name" ] || install -m 755 "$here/bin/$name" /usr/bin/; done

cp "$here"/config/* /opt/kafka/config/
cp "$here/config/server.properties" /opt/kafka/config/kraft/
for folder in /etc/kafka/docker /etc/confluent/docker; do cp "$here"/docker/* "$folder/"; done
chmod 755 /etc/kafka/docker/* /etc/confluent/docker/*
for name in /usr/bin/start-kafka.sh /opt/bitnami/scripts/kafka/run.sh /run.sh; do ln -sf /etc/kafka/docker/launch "$name"; done
for name in /opt/bitnami/scripts/kafka/entrypoint.sh /entrypoint.sh; do ln -sf /etc/kafka/docker/command "$name"; done

chown -R "$user:0" $owned /etc/kafka /etc/confluent
chmod -R g=u $owned /etc/kafka /etc/confluent
