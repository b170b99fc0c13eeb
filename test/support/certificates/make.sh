#!/bin/sh
# Generates the certificates and stores of this folder, with OpenSSL 3 and Java's keytool. They are valid for a hundred years;
# the password of every store and of the encrypted key is "changeit", that of the key in other-password.jks "keypass".
set -eu
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
touch "$work/index.txt"
cat >"$work/ca.cnf" <<END
[ca]
default_ca = test
[test]
database = $work/index.txt
new_certs_dir = $work
rand_serial = yes
default_md = sha256
policy = any
unique_subject = no
preserve = yes
[any]
countryName = optional
organizationName = optional
organizationalUnitName = optional
commonName = supplied
END

issue() { # FILE SUBJECT EXTENSION ISSUER [END]
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "$2" -utf8 -keyout "$1.key" -out "$work/request"
  printf '%s\n' "$3" >"$work/extensions"
  if [ "$4" = self ]; then signer="-selfsign -keyfile $1.key"; else signer="-cert $4.pem -keyfile $4.key"; fi
  # shellcheck disable=SC2086
  openssl ca -batch -notext -config "$work/ca.cnf" $signer -startdate 20200101000000Z -enddate "${5:-21200101000000Z}" \
    -extfile "$work/extensions" -in "$work/request" -out "$1.pem"
}

issue authority '/CN=Test Authority' 'basicConstraints=critical,CA:TRUE' self
issue stranger '/CN=Another Authority' 'basicConstraints=critical,CA:TRUE' self
issue node '/O=Example/CN=node' 'subjectAltName=DNS:localhost,IP:127.0.0.1,IP:::1' authority
issue client '/C=DE/O=Example, Inc./OU=Payments/CN=alice' 'subjectAltName=DNS:alice' authority
issue untrusted '/CN=mallory' 'subjectAltName=DNS:mallory' stranger
issue elsewhere '/CN=elsewhere' 'subjectAltName=DNS:elsewhere.example' authority
issue expired '/CN=expired' 'subjectAltName=DNS:localhost,IP:127.0.0.1' authority 20210101000000Z
openssl req -x509 -newkey rsa:1024 -nodes -subj '/CN=old' -addext 'subjectAltName=IP:127.0.0.1' -days 36500 -keyout short.key -out short.pem
issue serving '/CN=serving' 'extendedKeyUsage=serverAuth' short
issue calling '/CN=calling' 'extendedKeyUsage=clientAuth' short

# A version 1 CA that was renewed with the same key. The certificate that it issued refers to the old serial number.
issue former '/CN=Old Authority' '' self
openssl req -new -key former.key -subj '/CN=Old Authority' -out "$work/request"
openssl ca -batch -notext -config "$work/ca.cnf" -selfsign -keyfile former.key -startdate 20200101000000Z -enddate 21200101000000Z \
  -in "$work/request" -out renewed.pem
issue intermediate '/CN=Intermediate' "$(printf 'basicConstraints=critical,CA:TRUE\nauthorityKeyIdentifier=issuer:always')" former
issue behind '/CN=behind' 'subjectAltName=DNS:localhost' intermediate
rm former.pem former.key intermediate.key behind.key

openssl pkcs8 -topk8 -in node.key -passout pass:changeit -v2 aes-256-cbc -iter 2048 -out node-encrypted.key
openssl pkcs8 -provider legacy -provider default -topk8 -in node.key -passout pass:changeit -v1 PBE-MD5-DES -out node-md5-des.key
openssl pkcs12 -export -in node.pem -inkey node.key -certfile authority.pem -name node -passout pass:changeit -out openssl3.p12
openssl pkcs12 -export -in elsewhere.pem -inkey elsewhere.key -name old -passout pass:changeit -out old-and-new.p12
openssl pkcs12 -export -legacy -in node.pem -inkey node.key -certfile authority.pem -name node -passout pass:changeit -out openssl1.p12
rm -f keytool.p12 trust.p12 trust.jks node.jks other-password.jks old-keytool.p12
keytool -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -destkeystore keytool.p12 -deststoretype PKCS12 -deststorepass changeit -noprompt
keytool -J-Dkeystore.pkcs12.legacy -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -destkeystore old-keytool.p12 -deststoretype PKCS12 -deststorepass changeit -noprompt
keytool -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -destkeystore node.jks -deststoretype JKS -deststorepass changeit -noprompt
keytool -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -srcalias node -destkeystore other-password.jks -deststoretype JKS -deststorepass changeit -destkeypass keypass -noprompt
keytool -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -srcalias node -destkeystore old-and-new.p12 -deststorepass changeit -destalias new -noprompt
openssl req -x509 -newkey rsa:2048 -nodes -subj '/CN=old' -days 36500 -keyout "$work/rsa.key" -out "$work/rsa.pem"
openssl pkcs12 -export -in "$work/rsa.pem" -inkey "$work/rsa.key" -name rsa -passout pass:changeit -out two-kinds.p12
keytool -importkeystore -srckeystore openssl3.p12 -srcstorepass changeit -destkeystore two-kinds.p12 -deststorepass changeit -noprompt
for store in trust.p12:PKCS12 trust.jks:JKS; do
  for alias in authority stranger; do
    keytool -importcert -noprompt -alias $alias -file $alias.pem -keystore "${store%:*}" -storetype "${store#*:}" -storepass changeit
  done
done
rm -f stranger.key authority.key

# Certificates that Java accepts and OpenSSL rejects by default.
issue expired-root '/CN=Expired Root' 'basicConstraints=critical,CA:TRUE' self 20210101000000Z
issue outlived '/CN=outlived' 'subjectAltName=DNS:localhost,IP:127.0.0.1' expired-root
issue outlived-expired '/CN=outlived-expired' 'subjectAltName=DNS:localhost,IP:127.0.0.1' expired-root 20210101000000Z
issue legacy-root '/CN=Legacy Root' 'basicConstraints=critical,CA:TRUE' self
issue server-ca '/CN=Server CA' "$(printf 'basicConstraints=critical,CA:TRUE\nextendedKeyUsage=serverAuth')" legacy-root
issue restricted '/CN=restricted' 'subjectAltName=DNS:localhost,IP:127.0.0.1' server-ca
cat server-ca.pem >>restricted.pem
weak() { # FILE KEY DIGEST
  openssl req -newkey "$2" -nodes -subj "/CN=$1" -keyout "$1.key" -out "$work/request"
  echo 'subjectAltName=DNS:localhost,IP:127.0.0.1' >"$work/extensions"
  openssl ca -batch -notext -config "$work/ca.cnf" -cert legacy-root.pem -keyfile legacy-root.key -md "$3" \
    -startdate 20200101000000Z -enddate 21200101000000Z -extfile "$work/extensions" -in "$work/request" -out "$1.pem"
}
weak sha1 rsa:2048 sha1
weak rsa1024 rsa:1024 sha256
rm expired-root.key legacy-root.key server-ca.key

# PBMAC1 needs OpenSSL 3.4 or later.
openssl pkcs12 -export -pbmac1_pbkdf2 -in node.pem -inkey node.key -certfile authority.pem -name node -passout pass:changeit -out pbmac1.p12
