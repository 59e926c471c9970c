package com.example.reports;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
public class ReportsApplication {
  public static void main(String[] args) {
    SpringApplication application = new SpringApplication(ReportsApplication.class);
    application.setKeepAlive(true); // there is no web server that would keep the JVM running
    application.run(args);
  }
}
