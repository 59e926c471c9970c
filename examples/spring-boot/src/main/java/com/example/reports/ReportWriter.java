package com.example.reports;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Put;
import dev.kvorum.client.Txn;
import dev.kvorum.spring.EtcdLock;
import dev.kvorum.spring.EtcdLockRegistry;
import dev.kvorum.spring.EtcdPropertiesChangedEvent;
import dev.kvorum.spring.LiveProperties;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

@Component
class ReportWriter {
  private final Etcd etcd;
  private final EtcdLockRegistry locks;
  private final LiveProperties<ReportProperties> properties;

  ReportWriter(Etcd etcd, EtcdLockRegistry locks, LiveProperties<ReportProperties> properties) {
    this.etcd = etcd;
    this.locks = locks;
    this.properties = properties;
  }

  @EventListener({ApplicationReadyEvent.class, EtcdPropertiesChangedEvent.class})
  void write() {
    EtcdLock lock = locks.obtain("report");
    lock.lock();
    try {
      ReportProperties report = properties.get();
      String text = report.title() + ": " + report.rows() + " rows";
      etcd.keys().run(Txn.when(lock.held().guard()).then(Put.of("reports/latest", text)));
    } finally {
      lock.unlock(); // throws if the lock was lost
    }
  }
}
